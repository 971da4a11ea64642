package planfile

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
)

// SaltKey is the key for a plan's Salt.
const SaltKey = "salt"

// Salt is a random text that is in no result. Package salts says when a plan's is used. The empty Salt changes no checksum.
type Salt string

// SaltedPrefix marks a checksum that has a salt.
const SaltedPrefix = "hmac-"

// minSalt is a length in bytes.
const minSalt = 16

// NewSalt returns a random salt.
func NewSalt() Salt { return Salt(rand.Text()) }

// Salt returns the plan's salt, which may be empty.
func (p Plan) Salt() Salt { return Salt(p.Top.Value(SaltKey)) }

// Apply returns a plain checksum with the salt. It does not change "".
func (s Salt) Apply(checksum string) string {
	if s == "" || checksum == "" {
		return checksum
	}
	mac := hmac.New(sha256.New, []byte(s))
	mac.Write([]byte(checksum))
	sum := hex.EncodeToString(mac.Sum(nil))
	return SaltedPrefix + sum[:min(len(sum), len(checksum))]
}

// IsWeak reports whether the salt is missing, or short enough to be guessed.
func (s Salt) IsWeak() bool { return len(s) < minSalt }
