//go:build linux

package disk

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/etcd-firedrill/firedrill/harness/internal/diskspace"
)

// usage is how many bytes the files take. Each takes its size in whole pages, holes included. So a sparse file fills this
// disk, and costs the real one nothing.
type usage struct {
	dir string // the directory below

	mu      sync.Mutex
	bytes   int64
	current bool // growth is added to bytes; after any other change the files are counted again
}

func inPages(size int64) int64 { return (size + pageSize - 1) / pageSize * pageSize }

// take adds so many bytes, if they fit. A disk without a free page refuses even 0.
func (u *usage) take(bytes, capacity int64) syscall.Errno {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.current {
		u.count()
	}
	if u.bytes+max(bytes, pageSize) > capacity {
		return syscall.ENOSPC
	}
	u.bytes += bytes
	return 0
}

// outdate is called after a change that may have made room.
func (u *usage) outdate() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.current = false
}

// measure counts the files again, and returns their bytes.
func (u *usage) measure() int64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.count()
	return u.bytes
}

func (u *usage) count() {
	u.bytes = 0
	u.current = true
	_ = filepath.WalkDir(u.dir, func(_ string, entry os.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil // a file may vanish meanwhile
		}
		if info, err := entry.Info(); err == nil {
			u.bytes += inPages(info.Size())
		}
		return nil
	})
}

// grow returns the error for an operation that needs so many more bytes, or 0.
func (s *fileSystem) grow(bytes int64) syscall.Errno {
	if capacity := s.fault.Load().Capacity; capacity > 0 {
		return s.usage.take(max(0, bytes), capacity)
	}
	return 0
}

// onWriteTo is onWrite for an operation that ends at this offset of the file.
func (f *file) onWriteTo(end int64) syscall.Errno {
	if errno := f.onWrite(); errno != 0 || f.fault.Load().Capacity == 0 {
		return errno
	}
	size, err := sizeOf(f.fd)
	if err != nil {
		return fs.ToErrno(err)
	}
	return f.grow(inPages(end) - inPages(size))
}

func (s *fileSystem) space() (diskspace.Usage, error) {
	var below syscall.Statfs_t
	err := syscall.Statfs(s.usage.dir, &below)
	return diskspace.Usage{Capacity: s.fault.Load().Capacity, Used: s.usage.measure(), RealFree: int64(below.Bavail) * below.Bsize}, err
}

// Statfs gives df the capacity, if there is one.
func (n *node) Statfs(ctx context.Context, out *fuse.StatfsOut) syscall.Errno {
	errno := n.LoopbackNode.Statfs(ctx, out)
	if capacity := n.fault.Load().Capacity; capacity > 0 {
		free := uint64(max(0, capacity-n.usage.measure()) / pageSize)
		out.Bsize = pageSize
		out.Frsize = pageSize
		out.Blocks = uint64(capacity / pageSize)
		out.Bfree = free
		out.Bavail = free
	}
	return errno
}

// sectors is what a file of this size takes, in the unit of st_blocks. The methods below give it to du.
func sectors(size uint64) uint64 { return uint64(inPages(int64(size))) / 512 }

func (n *node) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	child, errno := n.LoopbackNode.Lookup(ctx, name, out)
	out.Blocks = sectors(out.Size)
	return child, errno
}

func (n *node) Getattr(ctx context.Context, f fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	errno := n.LoopbackNode.Getattr(ctx, f, out)
	out.Blocks = sectors(out.Size)
	return errno
}

func (n *node) Statx(ctx context.Context, f fs.FileHandle, flags, mask uint32, out *fuse.StatxOut) syscall.Errno {
	errno := n.LoopbackNode.Statx(ctx, f, flags, mask, out)
	out.Blocks = sectors(out.Size)
	return errno
}
