//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
)

var _ agent.Placer = (*machine)(nil)

// Place puts a local file on the host's disk. It uses a hard link if both are on the same file system, and copies otherwise. It
// does not follow symlinks that point outside the host's disk.
func (m *machine) Place(ctx context.Context, at string, mode fs.FileMode, file *os.File) error {
	at = strings.TrimPrefix(path.Clean("/"+at), "/")
	if at == "" {
		return errors.New("the path is the root directory")
	}
	disk, err := os.OpenRoot(m.root())
	if err != nil {
		return err
	}
	defer disk.Close()
	if err := disk.MkdirAll(path.Dir(at), 0o755); err != nil {
		return err
	}
	if err := disk.RemoveAll(at); err != nil {
		return err
	}
	dir, err := disk.Open(path.Dir(at))
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := file.Chmod(mode.Perm()); err != nil {
		return err
	}
	// Linking through /proc also works for a file that has no name.
	from := fmt.Sprintf("/proc/self/fd/%d", file.Fd())
	err = unix.Linkat(unix.AT_FDCWD, from, int(dir.Fd()), path.Base(at), unix.AT_SYMLINK_FOLLOW)
	if err == nil {
		return nil
	}
	return copyTo(ctx, disk, at, mode, file)
}

// copyChunk is how many bytes are copied between checks for cancellation.
const copyChunk = 64 << 20

func copyTo(ctx context.Context, disk *os.Root, at string, mode fs.FileMode, file *os.File) (err error) {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	to, err := disk.OpenFile(at, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode.Perm())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	// Do not use the file's shared offset, because the file may be copied to other hosts concurrently.
	copied := int64(0)
	for content := io.NewSectionReader(file, 0, info.Size()); ctx.Err() == nil; {
		n, err := io.CopyN(to, content, copyChunk)
		copied += n
		switch {
		case errors.Is(err, io.EOF) && copied < info.Size():
			return io.ErrUnexpectedEOF
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
	return context.Cause(ctx)
}
