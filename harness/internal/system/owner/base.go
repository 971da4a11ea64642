//go:build unix

package owner

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// DefaultBase returns the default parent of the drills' directories. Each user has a separate one.
func DefaultBase() string {
	return filepath.Join(os.TempDir(), "firedrill-"+strconv.Itoa(os.Geteuid()))
}

// Base creates dir ("" means DefaultBase) if necessary, and returns its absolute path with symlinks resolved. It fails if
// another user owns the directory, because anyone could have created it first in a world-writable location such as /tmp.
func Base(dir string) (base string, err error) {
	if dir == "" {
		dir = DefaultBase()
	}
	// Retry, because another drill that finishes may remove the empty directory at any moment.
	for range claimAttempts {
		if base, err = makeBase(dir); !errors.Is(err, errVanished) {
			break
		}
	}
	return base, err
}

func makeBase(dir string) (string, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", vanished(err)
	}
	base, err := Resolve(dir)
	if err != nil {
		return "", vanished(err)
	}
	info, err := os.Stat(base)
	if err != nil {
		return "", vanished(err)
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok && int(st.Uid) != os.Geteuid() {
		return "", hint.Add(fmt.Errorf("cannot use %s: it belongs to user %d, not to the current user (%d)", base, st.Uid, os.Geteuid()),
			"remove it, or set TMPDIR to a directory of your own")
	}
	return base, nil
}

// Resolve returns the real path of an existing base directory ("" means
// DefaultBase), as Base does, without making it.
func Resolve(dir string) (string, error) {
	if dir == "" {
		dir = DefaultBase()
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(dir)
}
