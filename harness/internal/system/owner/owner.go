//go:build unix

package owner

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// ErrAlive means that a running process holds the drill's lock.
var ErrAlive = errors.New("the drill is in use by a running process")

// LockFile is the name of the lock file in a drill's directory. A directory without it does not belong to a drill.
const LockFile = "owner.lock"

var validDrill = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$`)

// The states in a lock file. The PID and the machine's name follow the state.
const (
	running = "running"
	kept    = "kept"
)

// Owner holds a drill's lock.
type Owner struct {
	base, drill string
	lock        *os.File
	heir        bool      // the lock was taken over from a dead process
	cleaner     *exec.Cmd // see CleanIfKilled
}

// claimAttempts limits how often Claim retries after another process's cleanup removed a directory concurrently.
const claimAttempts = 1000

// Claim creates the drill's directory under base and takes its lock. It returns ErrAlive if any process, including this one,
// holds the lock, and fs.ErrExist if a dead process's lock file has not been cleaned up yet.
func Claim(base, drill string) (o *Owner, err error) {
	if !validDrill.MatchString(drill) {
		return nil, fmt.Errorf("claim drill %q: an ID must consist of at most 100 letters, digits, '.', '_' and '-'", drill)
	}
	for range claimAttempts {
		if o, err = claim(base, drill); !errors.Is(err, errVanished) {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("claim drill %s: %w", drill, err)
	}
	return o, nil
}

// errVanished means that another process removed a directory while claim was running.
var errVanished = errors.New("the drill's directory was removed in the meantime")

func claim(base, drill string) (_ *Owner, err error) {
	dir := filepath.Join(base, drill)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, vanished(err) // MkdirAll also fails if a parent is removed concurrently
	}
	// Lock a temporary file and then link it into place, so that a running drill's lock file is never seen unlocked.
	lock, err := os.CreateTemp(dir, ".claim-")
	if err != nil {
		return nil, vanished(err)
	}
	defer func() {
		err = errors.Join(err, ignoreMissing(os.Remove(lock.Name())))
		if err != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	if err := flock(lock, syscall.LOCK_EX); err != nil {
		return nil, err
	}
	if err := write(lock, running); err != nil {
		return nil, err
	}
	if err := os.Link(lock.Name(), filepath.Join(dir, LockFile)); errors.Is(err, fs.ErrExist) {
		if Alive(base, drill) {
			return nil, ErrAlive
		}
		return nil, hint.Add(err, "a drill with this ID was run before; run `firedrill clean` to remove its leftovers")
	} else if err != nil {
		return nil, vanished(err)
	}
	return &Owner{base: base, drill: drill, lock: lock}, nil
}

// vanished wraps errVanished around errors that a concurrent removal can cause. These include fs.ErrExist, which MkdirAll
// returns if a path exists at mkdir but is gone, or is not a directory, when checked afterwards.
func vanished(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%w: %w", errVanished, err)
	}
	return err
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// Inherit takes the lock of a drill whose owner is dead, so that nobody else
// can take it while its remains are removed. The error is ErrAlive if the owner
// is not dead, and fs.ErrNotExist if no drill of that name was ever claimed
// there: other directories in base are not touched.
func Inherit(base, drill string) (_ *Owner, err error) {
	path := filepath.Join(base, drill, LockFile)
	lock, err := os.OpenFile(path, os.O_RDWR|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, fmt.Errorf("take over drill %s: %w", drill, err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("take over drill %s: %w", drill, err), lock.Close())
		}
	}()
	if err := flock(lock, syscall.LOCK_EX); err != nil {
		return nil, err
	}
	// The file we locked may have been unlinked since we opened it.
	here, err := lock.Stat()
	if err != nil {
		return nil, err
	}
	there, err := os.Lstat(path)
	if err != nil {
		return nil, err
	}
	if !os.SameFile(here, there) {
		return nil, fs.ErrNotExist
	}
	return &Owner{base: base, drill: drill, lock: lock, heir: true}, nil
}

func write(lock *os.File, state string) error {
	_, err := lock.WriteAt(fmt.Appendf(nil, "%-8sprocess %d on %s\n", state, os.Getpid(), Machine()), 0)
	return err
}

// Machine is the name of this machine.
func Machine() string {
	name, err := os.Hostname()
	if err != nil {
		return "unknown"
	}
	return name
}

func flock(file *os.File, how int) error {
	for {
		err := syscall.Flock(int(file.Fd()), how|syscall.LOCK_NB)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return ErrAlive
		}
		return err
	}
}

// Dir is the drill's directory, <base>/<drill>.
func (o *Owner) Dir() string { return filepath.Join(o.base, o.drill) }

// Release releases the drill's lock. Without keep, it removes the lock file, and then the drill's directory and the base
// directory if they are empty. With keep, everything stays for a later cleanup, and the drill's Fate becomes Kept, unless the
// lock came from Inherit.
func (o *Owner) Release(keep bool) error {
	o.stopCleaner()
	var err error
	if keep && !o.heir {
		err = write(o.lock, kept)
	}
	if !keep {
		// Unlinked while it is still held, so that a process that opened it before notices.
		err = ignoreMissing(os.Remove(filepath.Join(o.Dir(), LockFile)))
		for _, dir := range []string{o.Dir(), o.base} {
			if os.Remove(dir) != nil {
				break // not empty: its last user will remove it
			}
		}
	}
	if err = errors.Join(err, o.lock.Close()); err != nil {
		return fmt.Errorf("release drill %s: %w", o.drill, err)
	}
	return nil
}

// Alive reports whether a running process holds the drill's lock. It returns false if there is no lock file, and true if the
// lock cannot be checked, so that a running drill is never cleaned up.
func Alive(base, drill string) bool {
	lock, err := os.Open(filepath.Join(base, drill, LockFile))
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	defer lock.Close()
	return flock(lock, syscall.LOCK_SH) != nil
}
