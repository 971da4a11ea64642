package outfile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// target is what a local path leads to.
type target struct {
	path string                   // of a regular file, without links
	info fs.FileInfo              // nil unless that file exists
	open func() (*os.File, error) // set instead of path for a descriptor, a pipe or a terminal
}

// locate returns an error for a path to which no output can go.
func locate(name string) (target, error) {
	info, err := os.Stat(name) // it also rejects a loop of links
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return target{}, err
	}
	path, fd, err := follow(name)
	switch {
	case err != nil:
		return target{}, err
	case fd >= 0:
		return descriptor(name, fd)
	case info == nil, info.Mode().IsRegular():
		return target{path: path, info: info}, nil
	case info.IsDir():
		return target{}, fmt.Errorf("%s is a directory", name)
	case info.Mode()&(fs.ModeNamedPipe|fs.ModeCharDevice) == 0:
		return target{}, fmt.Errorf("%s is a disk or a socket", name)
	}
	return target{open: func() (*os.File, error) { return os.OpenFile(name, os.O_WRONLY, 0) }}, nil
}

// follow resolves links, also to a file that does not exist yet. It stops at a descriptor of this process. Otherwise fd is -1.
func follow(name string) (path string, fd int, err error) {
	descriptors, _ := filepath.EvalSymlinks("/dev/fd") // "" without /proc
	for {
		dir, base := filepath.Split(name)
		if dir, err = filepath.EvalSymlinks(dir + "."); err != nil {
			return "", 0, err
		}
		if fd, err := strconv.Atoi(base); err == nil && fd >= 0 && dir == descriptors {
			return "", fd, nil
		}

		path = filepath.Join(dir, base)
		name, _ = os.Readlink(path)
		if name == "" {
			return path, -1, nil
		}
		if !filepath.IsAbs(name) {
			name = dir + string(filepath.Separator) + name
		}
	}
}

// descriptor returns a target that shares the descriptor's offset. Opening its path would start again at the beginning of a file.
func descriptor(name string, fd int) (target, error) {
	var stat unix.Stat_t // without a type, the descriptor is one of Go's runtime
	flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
	if err != nil || flags&unix.O_ACCMODE == unix.O_RDONLY || unix.Fstat(fd, &stat) != nil || stat.Mode&unix.S_IFMT == 0 {
		return target{}, fmt.Errorf("%s is not open for writing", name)
	}
	return target{open: func() (*os.File, error) {
		duplicate, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
		return os.NewFile(uintptr(duplicate), name), err
	}}, nil
}

func (t target) write(write func(io.Writer) error) error {
	if t.open != nil {
		stream, err := t.open()
		if err != nil {
			return err
		}
		return errors.Join(write(stream), stream.Close())
	}
	if t.info != nil {
		return files.Replace(t.path, t.info.Mode(), write)
	}
	mode, err := modeOfNew(t.path)
	if err != nil {
		return err
	}
	return files.Replace(t.path, mode, write)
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
