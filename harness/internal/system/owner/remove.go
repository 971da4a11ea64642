package owner

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// RemoveTree is like os.RemoveAll, but restores directory permissions if access is denied. A runbook may have removed them,
// which would stop a non-root user from deleting the contents.
func RemoveTree(dir string) error {
	err := os.RemoveAll(dir)
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	walked := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() { // not a link: WalkDir does not follow those
			return os.Chmod(path, 0o700)
		}
		return nil
	})
	return errors.Join(walked, os.RemoveAll(dir))
}
