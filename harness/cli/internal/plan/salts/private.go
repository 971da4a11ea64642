package salts

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

// Private is the salt of this user on this machine. It is in no result and in no repository.
type Private struct{ salt planfile.Salt }

// ownerMark separates a checksum from the identifier of its private salt.
const ownerMark = "-by-"

// ofProcess takes the place of a private salt that is not stored.
var ofProcess = sync.OnceValue(func() Private { return Private{planfile.NewSalt()} })

// PrivateFile returns the path of the user's private salt, or "" without a home directory.
func PrivateFile() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "firedrill", "salt")
}

// ReadPrivate returns the salt in a file. With an error, it returns a random salt that only this process has.
func ReadPrivate(file string) (Private, error) {
	if file == "" {
		return ofProcess(), errors.New("there is no home directory")
	}
	text, err := wholefile.Read(file)
	if err != nil {
		return ofProcess(), err
	}
	salt := planfile.Salt(strings.TrimSpace(string(text)))
	if salt.IsWeak() {
		return ofProcess(), fmt.Errorf("the salt in %s is too short", file)
	}
	return Private{salt}, nil
}

// EnsurePrivate is like ReadPrivate, but creates a missing file.
func EnsurePrivate(file string) (Private, error) {
	private, err := ReadPrivate(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return private, err
	}
	if err := create(file); err != nil && !errors.Is(err, fs.ErrExist) {
		return private, err
	}
	return ReadPrivate(file)
}

// create writes a new salt atomically. Unlike files.Replace, it keeps the file of a process that was faster.
func create(file string) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	draft, err := files.Draft(file) // with the mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())

	_, err = fmt.Fprintln(draft, planfile.NewSalt())
	if err := errors.Join(err, draft.Sync(), draft.Close()); err != nil {
		return err
	}
	return os.Link(draft.Name(), file)
}

// Apply returns a checksum with the salt, and with an identifier of the salt. It does not change "".
func (p Private) Apply(checksum string) string {
	if checksum == "" {
		return ""
	}
	return p.salt.Apply(checksum) + p.suffix()
}

func (p Private) suffix() string {
	const text = "identity" // its length is that of the identifier
	return ownerMark + strings.TrimPrefix(p.salt.Apply(text), planfile.SaltedPrefix)
}

// IsPrivate reports whether a stored checksum has the private salt of any machine.
func IsPrivate(stored string) bool { return strings.Contains(stored, ownerMark) }

// Portable returns a stored checksum in a form that all machines agree on. All checksums with a private salt have the same one.
func Portable(stored string) string {
	if IsPrivate(stored) {
		return ownerMark
	}
	return stored
}
