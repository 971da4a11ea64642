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

	"github.com/etcd-firedrill/firedrill/harness"
)

// usage tracks the space that files occupy on the simulated disk. Each file counts with its size rounded up to whole pages,
// including holes. A sparse file can therefore fill the simulated disk without using real space.
type usage struct {
	dir string // the backing directory

	mu      sync.Mutex
	bytes   int64
	current bool // bytes is up to date; any change other than growth requires a recount
}

func inPages(size int64) int64 { return (size + pageSize - 1) / pageSize * pageSize }

// take reserves space, or returns ENOSPC. If no page is free, even a request for 0 bytes fails.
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

// outdate forces a recount. Call it after a change that may have freed space.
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

// grow reserves additional bytes if the capacity is limited. It returns ENOSPC if they do not fit.
func (s *fileSystem) grow(bytes int64) syscall.Errno {
	if capacity := s.fault.Load().Capacity; capacity > 0 {
		return s.usage.take(max(0, bytes), capacity)
	}
	return 0
}

// onWriteTo is like onWrite, but also reserves the space to extend the file to the offset end.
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

func (s *fileSystem) space() (harness.DiskUsage, error) {
	var below syscall.Statfs_t
	err := syscall.Statfs(s.usage.dir, &below)
	return harness.DiskUsage{Capacity: s.fault.Load().Capacity, Used: s.usage.measure(), RealFree: int64(below.Bavail) * below.Bsize}, err
}

// Statfs reports the simulated capacity, if one is set, to tools such as df.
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

// sectors converts a file size to the 512-byte units of st_blocks. The methods below report this value, so that du agrees with
// df.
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
