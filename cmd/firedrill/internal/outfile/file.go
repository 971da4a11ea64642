package outfile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/files"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/store"
)

// File is an output file. Links are followed, and devices such as /dev/stdout are written to.
type File struct {
	Name string // prefix for errors: the flag, such as "--html", or the file's purpose
	Path string // a local path or s3://BUCKET/PATH; if empty, nothing is written
}

// Check returns an error if the file cannot be written.
func (f File) Check() error {
	switch {
	case f.Path == "":
		return nil
	case harness.InS3(f.Path):
		return f.named(checkObject(f.Path))
	}
	path, mode, err := target(f.Path)
	if err == nil && mode.IsRegular() {
		var draft *os.File
		if draft, err = files.Draft(path); err == nil {
			err = errors.Join(draft.Close(), os.Remove(draft.Name()))
		}
	}
	return hint.Add(f.named(err), "the directory must exist and be writable")
}

// Read returns the file's content, or nil if it does not exist.
func (f File) Read() ([]byte, error) {
	read := os.ReadFile
	if harness.InS3(f.Path) {
		read = readObject
	}
	text, err := read(f.Path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return text, f.named(err)
}

// Write replaces the file.
func (f File) Write(write func(io.Writer) error) error {
	switch {
	case f.Path == "":
		return nil
	case harness.InS3(f.Path):
		return f.named(writeObject(f.Path, write))
	}
	path, mode, err := target(f.Path)
	if err == nil && mode.IsRegular() {
		err = files.Replace(path, mode, write)
	} else if err == nil {
		var device *os.File
		if device, err = os.OpenFile(path, os.O_WRONLY, 0); err == nil {
			err = errors.Join(write(device), device.Close())
		}
	}
	return f.named(err)
}

// WriteString replaces the file with a text.
func (f File) WriteString(text string) error {
	return f.Write(func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}

func (f File) named(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", f.Name, err)
}

// target resolves symbolic links, and returns the file's path and its current or future mode.
func target(name string) (path string, mode fs.FileMode, err error) {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		mode, err = modeOfNew(name)
		return name, mode, err
	case err != nil:
		return "", 0, err
	case info.IsDir():
		return "", 0, fmt.Errorf("%s is a directory", name)
	case !info.Mode().IsRegular(): // a link to a pipe cannot be resolved to a path
		return name, info.Mode(), nil
	}
	path, err = filepath.EvalSymlinks(name)
	return path, info.Mode(), err
}

// modeOfNew returns the mode of a new file: 0644, without the bits of the umask. It creates an empty file to find that out,
// because a process can read its umask only by changing it for all its goroutines.
func modeOfNew(name string) (fs.FileMode, error) {
	probe := filepath.Join(filepath.Dir(name), "."+filepath.Base(name)+"."+rand.Text()[:10])
	file, err := os.OpenFile(probe, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return 0, err
	}

	info, err := file.Stat()
	if err := errors.Join(err, file.Close(), os.Remove(probe)); err != nil {
		return 0, err
	}
	return info.Mode(), nil
}
