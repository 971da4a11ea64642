package rehearse

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// bootstrapKey is where K3s and RKE2 keep their certificate authorities and their encryption configuration.
	bootstrapKey = lazyregexp.New(`^/bootstrap/[0-9a-f]{12}$`)
	// serverToken is PASSWORD or K10HASH::USER:PASSWORD (K3s: pkg/clientaccess/token.go).
	serverToken = lazyregexp.New(`^\s*(?:K10(?:[0-9a-f]{64})?::[^:]*:)?(\S.*?)\s*$`)
)

// openBootstrap returns the bootstrap data, or nil if the token's password is wrong (K3s: pkg/cluster/encrypt.go).
func openBootstrap(password string, key, value []byte) []byte {
	salt, text, _ := bytes.Cut(value, []byte(":"))
	sealed, _ := base64.StdEncoding.AppendDecode(nil, text)
	secret, err := pbkdf2.Key(sha1.New, password, salt, 4096, 32)
	if err != nil || string(key) != fmt.Sprintf("/bootstrap/%.6x", sha256.Sum256([]byte(password))) {
		return nil
	}

	block, _ := aes.NewCipher(secret) // cannot fail with a 32-byte key
	gcm, _ := cipher.NewGCMWithRandomNonce(block)
	plain, _ := gcm.Open(nil, nil, sealed, nil)
	return plain
}
