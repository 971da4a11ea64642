package planfile

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// SaltKey is the key for a plan's Salt.
const SaltKey = "salt"

// Salt is a random text that is in the plan and in no result. A result has the masked text of its inputs, so a plain checksum of
// them would confirm a guess of a password. The empty Salt changes no checksum.
type Salt string

// saltedPrefix marks a checksum that has a salt.
const saltedPrefix = "hmac-"

// minSalt is a length in bytes.
const minSalt = 16

// NewSalt returns a random salt.
func NewSalt() Salt { return Salt(rand.Text()) }

// Salt returns the plan's salt, which may be empty.
func (p Plan) Salt() Salt { return Salt(p.Top.Value(SaltKey)) }

// Apply returns a checksum with the salt. It changes neither "" nor a checksum that has a salt already.
func (s Salt) Apply(checksum string) string {
	if s == "" || checksum == "" || strings.HasPrefix(checksum, saltedPrefix) {
		return checksum
	}
	mac := hmac.New(sha256.New, []byte(s))
	mac.Write([]byte(checksum))
	sum := hex.EncodeToString(mac.Sum(nil))
	return saltedPrefix + sum[:min(len(sum), len(checksum))]
}

// IsWeak reports whether the salt is missing, or short enough to be guessed.
func (s Salt) IsWeak() bool { return len(s) < minSalt }

// Same reports whether two checksums are of the same input. Either may be from before the plan had its salt.
func (s Salt) Same(a, b string) bool { return a == b || s.Apply(a) == s.Apply(b) }

// loginExample is in the usage of each starter runbook.
const loginExample = "ETCDCTL_USER=NAME:PASSWORD"

// HasSecret reports whether a plan or a runbook contains a password or a token.
func HasSecret(path string) bool {
	text, _ := os.ReadFile(path) // the command reports an unreadable file
	return drill.HasSecret(path, strings.ReplaceAll(string(text), loginExample, ""))
}
