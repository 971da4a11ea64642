package password

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"
)

var salt = sync.OnceValue(rand.Text)

// Salted returns a checksum that can be compared only within this process, and so cannot confirm a guess of a password in the
// text that it is of. It does not change "".
func Salted(checksum string) string {
	if checksum == "" {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(salt()+checksum)))
}
