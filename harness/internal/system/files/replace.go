package files

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Draft creates a temporary file with mode 0600 next to path. The file is hidden and has a random extension, so that it is not
// mistaken for a finished file.
func Draft(path string) (*os.File, error) {
	return os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
}

// Replace atomically replaces the file at path with the output of write, and syncs the content to disk. After an error the file
// is unchanged. If path is a symlink, the symlink itself is replaced.
func Replace(path string, mode fs.FileMode, write func(io.Writer) error) error {
	return ReplaceUnsynced(path, mode, func(draft *os.File) error {
		if err := write(draft); err != nil {
			return err
		}
		return draft.Sync()
	})
}

// ReplaceUnsynced is Replace for a file that need not survive a power failure of this machine. write must not close the draft.
func ReplaceUnsynced(path string, mode fs.FileMode, write func(draft *os.File) error) error {
	draft, err := Draft(path)
	if err != nil {
		return err
	}
	err = write(draft)
	err = errors.Join(err, draft.Chmod(mode), draft.Close())
	if err == nil {
		err = os.Rename(draft.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(draft.Name()))
	}
	return nil
}
