package privatedir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Name is the name of the private directory in its owner's directory.
const Name = "private"

// Dir is a directory that only the current user can enter.
type Dir struct{ owner *owner.Owner }

const cleaner owner.Cleaner = "directory"

// Main removes the directory of a killed drill, if args select that: see owner.Cleaner.
func Main(args []string) {
	cleaner.Main(args, func(_ context.Context, base, drill string) error {
		heir, err := owner.Inherit(base, drill)
		if err != nil {
			return err
		}
		return (&Dir{owner: heir}).Remove()
	})
}

// Create makes the private directory of a drill.
func Create(drill string) (_ *Dir, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("create a private directory for the cluster's data: %w", err)
		}
	}()

	base, err := owner.Base("")
	if err != nil {
		return nil, err
	}
	claimed, err := owner.Claim(base, drill+"-data")
	if err != nil {
		return nil, err
	}

	d := &Dir{owner: claimed}
	if err := errors.Join(os.Mkdir(d.Path(), 0o700), claimed.CleanIfKilled(cleaner)); err != nil {
		return nil, errors.Join(err, d.Remove())
	}
	return d, nil
}

// Path returns the absolute path of the directory.
func (d *Dir) Path() string { return filepath.Join(d.owner.Dir(), Name) }

// CheckSpace returns an error if the directory's file system has fewer free bytes than needed.
func (d *Dir) CheckSpace(needed int64) error {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(d.Path(), &fs); err != nil {
		return fmt.Errorf("measure the free space in %s: %w", d.Path(), err)
	}

	free := int64(fs.Bavail * uint64(fs.Bsize))
	if free < needed {
		err := fmt.Errorf("the backups need at least %d MiB in %s, but only %d MiB are free", needed>>20, d.Path(), free>>20)
		return hint.Add(err, "free some space, or set TMPDIR to a directory on a larger disk")
	}
	return nil
}

// Remove removes the directory with its files. If that fails, the lock stays, so that `firedrill clean` finds the rest.
func (d *Dir) Remove() error {
	err := owner.RemoveTree(d.Path())
	if err != nil {
		err = hint.Add(fmt.Errorf("remove the cluster's data: %w", err), "run firedrill clean")
	}
	return errors.Join(err, d.owner.Release(err != nil))
}
