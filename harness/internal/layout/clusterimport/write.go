package clusterimport

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkUnused returns an error unless dir is new or empty.
func checkUnused(dir string) error {
	entries, err := os.ReadDir(dir)
	if len(entries) > 0 {
		err = fmt.Errorf("%s is not empty", dir)
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return hint.Add(err, "specify a new directory with --dir")
}

// write writes the cluster's directory. It replaces no file. If it fails, it removes the files that it has written.
func write(dir string, nodes []*node, settings, imported []byte) (err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var made []string
	defer func() {
		if err != nil {
			for _, name := range made {
				err = errors.Join(err, root.RemoveAll(name))
			}
		}
	}()
	for top, files := range filesByDirectory(nodes) {
		if err := root.Mkdir(top, 0o700); err != nil {
			return err
		}
		made = append(made, top)
		for _, f := range files {
			if err := create(root, top+f.Path, f.Mode, f.Content); err != nil {
				return err
			}
		}
	}
	if err := create(root, layout.BaselineFile, 0o600, imported); err != nil {
		return err
	}
	made = append(made, layout.BaselineFile)
	return create(root, settingsFile, 0o644, settings)
}

func create(root *os.Root, name string, mode fs.FileMode, content []byte) error {
	if err := root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, root.Remove(name))
	}
	return nil
}
