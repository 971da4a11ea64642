package files

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"syscall"
)

// Unpack extracts a tar stream into root. It stops at the end of the archive, which may come before the end of r. It rejects
// entries that would escape root by their name or through a symlink, and entries that are not files, directories or symlinks.
// Anything that exists at an entry's path is replaced, except a non-empty directory. named, if not nil, is called for every
// entry.
//
// A truncated r must return an error other than io.EOF, because EOF between two entries looks like a complete archive. To
// cancel Unpack, make r return an error. Entries that were already extracted remain.
func Unpack(root *os.Root, r io.Reader, named func(string)) error {
	archive := tar.NewReader(r)
	dirs := map[string]fs.FileMode{} // directory modes that would deny us access; applied last
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		name := path.Clean(header.Name)
		if !filepath.IsLocal(name) {
			return fmt.Errorf("entry %q points outside the target directory", header.Name)
		}
		if err := unpackEntry(root, name, header, archive, dirs); err != nil {
			return fmt.Errorf("entry %q: %w", header.Name, err)
		}
		if named != nil {
			named(header.Name)
		}
	}
	var errs []error
	for name, mode := range dirs {
		errs = append(errs, root.Chmod(name, mode))
	}
	return errors.Join(errs...)
}

func unpackEntry(root *os.Root, name string, header *tar.Header, content io.Reader, dirs map[string]fs.FileMode) error {
	mode := header.FileInfo().Mode().Perm()
	if parent := path.Dir(name); parent != "." {
		if err := root.MkdirAll(parent, 0o755); err != nil {
			return err
		}
	}
	switch header.Typeflag {
	case tar.TypeDir:
		if err := root.MkdirAll(name, 0o755); err != nil {
			return err
		}
		if mode&0o700 != 0o700 {
			dirs[name] = mode
			return nil
		}
		return root.Chmod(name, mode)
	case tar.TypeReg:
		if err := makeWay(root, name); err != nil {
			return err
		}
		return unpackFile(root, name, mode, header, content)
	case tar.TypeSymlink:
		target := header.Linkname
		if path.IsAbs(target) || !filepath.IsLocal(path.Join(path.Dir(name), target)) {
			return fmt.Errorf("it is a link to %q, which is outside the target directory", target)
		}
		if err := makeWay(root, name); err != nil {
			return err
		}
		return root.Symlink(target, name)
	}
	return fmt.Errorf("it is neither a file, a directory nor a symbolic link (type %q)", header.Typeflag)
}

// makeWay removes any existing file at name, so that nothing is written through an existing symlink.
func makeWay(root *os.Root, name string) error {
	err := root.Remove(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func unpackFile(root *os.Root, name string, mode fs.FileMode, header *tar.Header, content io.Reader) (err error) {
	file, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if _, err := io.Copy(file, content); err != nil {
		return err
	}
	if err := file.Chmod(mode); err != nil {
		return err
	}
	return root.Chtimes(name, header.ModTime, header.ModTime)
}

// Pack writes the tree at start, a path within root ("." for all of it), to the archive, with names relative to root. It does
// not close the archive. etcd may be modifying the tree: a file that disappears is skipped, a file that grows is truncated to
// its earlier size, and a file that shrinks is an error. Sockets, pipes and devices are skipped. named, if not nil, is called
// for every entry. To cancel Pack, make the archive's writer return an error.
func Pack(root *os.Root, start string, archive *tar.Writer, named func(string)) error {
	return fs.WalkDir(root.FS(), start, func(name string, entry fs.DirEntry, err error) error {
		if err == nil {
			err = packEntry(root, name, entry, archive)
		}
		if errors.Is(err, fs.ErrNotExist) && name != start {
			return nil
		}
		if err == nil && named != nil {
			named(name)
		}
		return err
	})
}

func packEntry(root *os.Root, name string, entry fs.DirEntry, archive *tar.Writer) error {
	if entry.Type().IsRegular() {
		return packFile(root, name, archive)
	}
	info, err := entry.Info()
	if err != nil {
		return err
	}
	target := ""
	switch {
	case entry.IsDir():
		name += "/"
	case entry.Type()&fs.ModeSymlink != 0:
		if target, err = root.Readlink(name); err != nil {
			return err
		}
	default:
		return nil
	}
	return writeHeader(archive, info, name, target)
}

func writeHeader(archive *tar.Writer, info fs.FileInfo, name, target string) error {
	header, err := tar.FileInfoHeader(info, target)
	if err != nil {
		return err
	}
	header.Name = name
	header.Format = tar.FormatPAX
	return archive.WriteHeader(header)
}

func packFile(root *os.Root, name string, archive *tar.Writer) error {
	// Not blocking: it may have become a pipe since it was listed.
	file, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return nil
	}
	if err := writeHeader(archive, info, name, ""); err != nil {
		return err
	}
	n, err := io.Copy(archive, io.LimitReader(file, info.Size()))
	if err == nil && n < info.Size() {
		err = fmt.Errorf("%s shrank from %d to %d bytes while it was read", name, info.Size(), n)
	}
	return err
}
