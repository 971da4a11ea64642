package scratch

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// New returns a file for a copy of the snapshot, on the disk that the process runtime's
// hosts lie on. Nothing of it is left behind, not even after SIGKILL.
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

// unnamed is a file that has lost its name.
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

// HasRoom refuses early what would not fit: etcd does not take a full disk well.
func HasRoom(f *os.File, need int64) error {
	var fs unix.Statfs_t
	if err := unix.Fstatfs(int(f.Fd()), &fs); err != nil {
		return fmt.Errorf("check disk space for the snapshot: %w", err)
	}
	if free := int64(fs.Bavail * uint64(fs.Bsize)); free < need {
		return hint.Add(fmt.Errorf("not enough disk space for the snapshot: about %d MiB is required, but the disk has %d MiB left", need>>20, free>>20),
			"reduce --members, or set TMPDIR to a directory on another disk")
	}
	return nil
}
