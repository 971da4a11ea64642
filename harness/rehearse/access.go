package rehearse

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

// Credentials are for an S3 server. They are never printed or encoded.
type Credentials struct{ AccessKey, SecretKey string }

// Format prints a placeholder for every verb.
func (c Credentials) Format(f fmt.State, verb rune) { store.Credentials(c).Format(f, verb) }

// MarshalText returns a placeholder, which JSON encoding uses too.
func (c Credentials) MarshalText() ([]byte, error) { return store.Credentials(c).MarshalText() }

// Login is the name and the password of an etcd user. They are never printed or encoded.
type Login struct{ Name, Password string }

// Format prints a placeholder for every verb.
func (l Login) Format(f fmt.State, verb rune) { observe.Login(l).Format(f, verb) }

// MarshalText returns a placeholder, which JSON encoding uses too.
func (l Login) MarshalText() ([]byte, error) { return observe.Login(l).MarshalText() }

// Unpacking says how a backup is decrypted, and how large it may become.
type Unpacking struct {
	AgeIdentity    string // an optional file with age keys
	DecryptCommand string // an optional shell command that decrypts its standard input
	MaxBytes       int64  // the maximum size after unpacking; 0 means four times the largest quota that etcd recommends
}
