//go:build unix

package owner

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Fate is the state of the process that owns a drill.
type Fate int

// The possible states. Only the leftovers of a Killed owner are certain to be unwanted.
const (
	Unknown Fate = iota // the lock file is missing (a reboot may clear TMPDIR), unrecognized, or from another machine
	Living              // the process is running, or its lock cannot be checked
	Killed              // the process died without releasing the drill
	Kept                // the process exited, and kept the drill's cluster on purpose
)

// FateOf returns the fate of a drill's owner at this moment.
func FateOf(base, drill string) Fate {
	lock, err := os.Open(filepath.Join(base, drill, LockFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Unknown
	}
	if err != nil {
		return Living
	}
	defer lock.Close()
	if flock(lock, syscall.LOCK_SH) != nil {
		return Living
	}
	text, err := io.ReadAll(lock)
	switch {
	case err != nil, !bytes.HasSuffix(text, []byte(" on "+Machine()+"\n")): // a shared file system may not share its locks
		return Unknown
	case bytes.HasPrefix(text, []byte(running)):
		return Killed
	case bytes.HasPrefix(text, []byte(kept)):
		return Kept
	}
	return Unknown
}
