package scratch

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// New returns an unnamed temporary file in TMPDIR, where the process runtime also keeps its hosts. The file disappears with
// this process, even after SIGKILL.
func New() (*os.File, error) {
	f, err := nameless(os.TempDir())
	if err != nil {
		return nil, hint.Add(fmt.Errorf("create a temporary file for the snapshot: %w", err), "set TMPDIR to another directory")
	}
	return f, nil
}

// Writer writes to a file as long as that leaves 16 MiB of the disk free.
type Writer struct{ File *os.File }

func (w Writer) Write(p []byte) (int, error) {
	if err := HasRoom(w.File, int64(len(p))+16<<20); err != nil {
		return 0, err
	}
	n, err := w.File.Write(p)
	return n, hint.Add(err, "set TMPDIR to another directory")
}

// unnamed creates a temporary file in dir, and unlinks it at once.
func unnamed(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, ".snapshot-")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// HasRoom returns an error if the file system of f has less than need bytes free. It lets callers fail early, because etcd
// handles a full disk badly.
func HasRoom(f *os.File, need int64) error {
	var fs unix.Statfs_t
	if err := unix.Fstatfs(int(f.Fd()), &fs); err != nil {
		return fmt.Errorf("check disk space for the snapshot: %w", err)
	}
	if free := int64(fs.Bavail * uint64(fs.Bsize)); free < need {
		return hint.Add(fmt.Errorf("not enough disk space for the snapshot: about %d MiB is required, but the disk has %d MiB left", need>>20, free>>20),
			"set TMPDIR to a directory on another disk; a rehearsal also needs less space with fewer --members")
	}
	return nil
}
