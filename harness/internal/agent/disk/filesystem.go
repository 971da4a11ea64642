//go:build linux

package disk

import (
	"context"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/etcd-firedrill/firedrill/harness"
)

// syncTime is how long fsync takes on a healthy disk. A power failure during that time loses the data.
const syncTime = 2 * time.Millisecond

// fileSystem is the state that all files share.
type fileSystem struct {
	cache pageCache
	usage usage
	fault atomic.Pointer[harness.DiskFault]
}

var errnos = map[harness.DiskError]syscall.Errno{harness.NoSpace: syscall.ENOSPC, harness.ReadOnly: syscall.EROFS, harness.IOError: syscall.EIO}

// onWrite returns the error for an operation that needs disk space, or 0. Overwriting needs space too, as on a
// copy-on-write file system.
func (s *fileSystem) onWrite() syscall.Errno {
	if errno := errnos[s.fault.Load().Error]; errno != 0 {
		return errno
	}
	return s.grow(0)
}

// onChange returns the injected error for a modification that needs no disk space, or 0.
func (s *fileSystem) onChange() syscall.Errno {
	if errno := errnos[s.fault.Load().Error]; errno != syscall.ENOSPC {
		return errno
	}
	return 0
}

// node is a file or a directory.
type node struct {
	*fs.LoopbackNode
	*fileSystem
}

func (n *node) WrapChild(_ context.Context, child fs.InodeEmbedder) fs.InodeEmbedder {
	return &node{child.(*fs.LoopbackNode), n.fileSystem}
}

func (n *node) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	if errno := n.onWrite(); errno != 0 {
		return nil, nil, 0, errno
	}
	child, below, _, errno := n.LoopbackNode.Create(ctx, name, readable(flags), mode, out)
	if errno != 0 {
		return nil, nil, 0, errno
	}
	return child, n.opened(child, below), 0, 0
}

func (n *node) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	if errno := n.onChange(); errno != 0 && flags&syscall.O_ACCMODE != syscall.O_RDONLY {
		return nil, 0, errno
	}
	below, _, errno := n.LoopbackNode.Open(ctx, readable(flags))
	if errno != 0 {
		return nil, 0, errno
	}
	return n.opened(&n.Inode, below), 0, 0
}

// readable turns O_WRONLY into O_RDWR, because the cache must read a page before it modifies part of the page.
func readable(flags uint32) uint32 {
	if flags&syscall.O_ACCMODE == syscall.O_WRONLY {
		return flags&^syscall.O_ACCMODE | syscall.O_RDWR
	}
	return flags
}

func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	if errno := n.onChange(); errno != 0 {
		return errno
	}
	if size, ok := in.GetSize(); ok {
		if errno := n.resize(ctx, f, int64(size)); errno != 0 {
			return errno
		}
		defer n.usage.outdate()
	}
	errno := n.LoopbackNode.Setattr(ctx, f, in, out)
	out.Blocks = sectors(out.Size)
	return errno
}

// resize prepares the change of a file's size, or refuses it.
func (n *node) resize(ctx context.Context, f fs.FileHandle, size int64) syscall.Errno {
	var old fuse.AttrOut
	errno := n.Getattr(ctx, f, &old)
	if more := inPages(size) - inPages(int64(old.Size)); errno == 0 && more > 0 {
		errno = n.grow(more)
	}
	if errno == 0 {
		n.cache.truncate(n.StableAttr().Ino, size)
	}
	return errno
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if errno := n.onWrite(); errno != 0 {
		return nil, errno
	}
	return n.LoopbackNode.Mkdir(ctx, name, mode, out)
}

func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno {
	if errno := n.onChange(); errno != 0 {
		return errno
	}
	return n.LoopbackNode.Rmdir(ctx, name)
}

func (n *node) Unlink(ctx context.Context, name string) syscall.Errno {
	if errno := n.onChange(); errno != 0 {
		return errno
	}
	defer n.usage.outdate()
	return n.LoopbackNode.Unlink(ctx, name)
}

func (n *node) Rename(ctx context.Context, name string, parent fs.InodeEmbedder, to string, flags uint32) syscall.Errno {
	if errno := n.onChange(); errno != 0 {
		return errno
	}
	// As ext4 does with auto_da_alloc, write a file before it replaces another (the kernel's admin-guide/ext4.rst).
	if file := n.GetChild(name); file != nil && parent.EmbeddedInode().GetChild(to) != nil {
		_ = n.cache.sync(file.StableAttr().Ino) // after an error the pages stay, and the next sync reports it
	}
	defer n.usage.outdate()
	return n.LoopbackNode.Rename(ctx, name, parent, to, flags)
}

// file is an open file. It embeds only those methods of the backing file that do not access the content, because the others
// would let the kernel bypass pageCache.
type file struct {
	attributes
	*fileSystem
	inode uint64
	fd    int
}

type attributes interface {
	fs.FileGetattrer
	fs.FileSetattrer
	fs.FileStatxer
	fs.FileReleaser
}

func (s *fileSystem) opened(inode *fs.Inode, handle fs.FileHandle) *file {
	below := handle.(*fs.LoopbackFile)
	fd, _ := below.PassthroughFd()
	return &file{below, s, inode.StableAttr().Ino, fd}
}

func (f *file) Read(_ context.Context, into []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	data, err := f.cache.read(f.inode, f.fd, into, at)
	return fuse.ReadResultData(data), fs.ToErrno(err)
}

func (f *file) Write(_ context.Context, data []byte, at int64) (uint32, syscall.Errno) {
	<-time.After(f.fault.Load().WriteDelay)
	if errno := f.onWriteTo(at + int64(len(data))); errno != 0 {
		return 0, errno
	}
	return uint32(len(data)), fs.ToErrno(f.cache.write(f.inode, f.fd, data, at))
}

func (f *file) Fsync(context.Context, uint32) syscall.Errno {
	<-time.After(syncTime + f.fault.Load().SyncDelay)
	if errno := f.onChange(); errno != 0 {
		return errno
	}
	return fs.ToErrno(f.cache.sync(f.inode))
}

func (f *file) Allocate(_ context.Context, at, size uint64, mode uint32) syscall.Errno {
	if errno := f.onWriteTo(int64(at + size)); errno != 0 {
		return errno
	}
	return fs.ToErrno(syscall.Fallocate(f.fd, mode, int64(at), int64(size)))
}
