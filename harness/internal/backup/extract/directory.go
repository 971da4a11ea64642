package extract

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// directory is a private directory that gets its name when it is complete. Git ignores it. A nil directory discards what it is given.
type directory struct{ path, draft string }

// newDirectory returns nil for an empty path. It fails now, and not after a long download, if the path cannot be used.
func newDirectory(path string) (*directory, error) {
	if path == "" {
		return nil, nil
	}
	path = filepath.Clean(path)
	if _, err := os.Lstat(path); err == nil {
		return nil, hint.Add(fmt.Errorf("--out: %s already exists", path), "name a new directory; nothing is replaced")
	}
	draft, err := os.MkdirTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return nil, hint.Add(fmt.Errorf("--out: %w", err), "the parent directory must exist and be writable")
	}
	d := &directory{path: path, draft: draft}
	if err := d.write(".gitignore", []byte("# These files have secrets.\n*\n"), 0o600); err != nil {
		return nil, errors.Join(err, d.discard())
	}
	return d, nil
}

func (d *directory) write(name string, content []byte, mode fs.FileMode) error {
	if d == nil {
		return nil
	}
	file := filepath.Join(d.draft, name)
	err := os.MkdirAll(filepath.Dir(file), 0o700)
	if err == nil {
		err = os.WriteFile(file, content, mode)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}
	return nil
}

// commit replaces nothing, because os.Rename moves a directory neither over another one nor over a file or a link.
func (d *directory) commit(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err := os.Rename(d.draft, d.path); err != nil {
		return fmt.Errorf("write %s: %w", d.path, errors.Unwrap(err))
	}
	return nil
}

// discard removes the directory, unless it was committed.
func (d *directory) discard() error {
	if d == nil {
		return nil
	}
	return os.RemoveAll(d.draft)
}
