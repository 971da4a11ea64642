//go:build linux

package disk

import (
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	pageSize = 4096
	// dirtyExpire is the age at which unsynced data is written back. It is Linux's default for vm.dirty_expire_centisecs.
	dirtyExpire = 30 * time.Second
	// maxDirty is how many pages of a file are kept in memory: 64 MiB.
	maxDirty = 16 << 10
)

// pageCache holds data that was written but not yet synced, keyed by inode number.
type pageCache struct {
	mu    sync.Mutex
	files map[uint64]*dirtyFile
}

type dirtyFile struct {
	fd     int // a duplicate, because the pages outlive the descriptor that wrote them
	pages  map[int64][]byte
	expiry *time.Timer
}

func (c *pageCache) write(inode uint64, fd int, data []byte, at int64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	f, err := c.dirty(inode, fd)
	if err != nil {
		return err
	}
	size, err := sizeOf(fd)
	if end := at + int64(len(data)); err == nil && end > size {
		err = unix.Ftruncate(fd, end)
	}
	if err != nil {
		return err
	}
	for len(data) > 0 {
		begin := at - at%pageSize
		page := f.pages[begin]
		if page == nil {
			page = make([]byte, pageSize)
			if _, err := unix.Pread(fd, page, begin); err != nil {
				return err
			}
			f.pages[begin] = page
		}
		n := copy(page[at-begin:], data)
		data = data[n:]
		at += int64(n)
	}
	if len(f.pages) > maxDirty {
		return c.writeBack(inode)
	}
	return nil
}

func (c *pageCache) dirty(inode uint64, fd int) (*dirtyFile, error) {
	if f := c.files[inode]; f != nil {
		return f, nil
	}
	own, err := unix.Dup(fd)
	if err != nil {
		return nil, err
	}
	// After an error the pages stay, and the next sync reports it.
	c.files[inode] = &dirtyFile{fd: own, pages: map[int64][]byte{}, expiry: time.AfterFunc(dirtyExpire, func() { _ = c.sync(inode) })}
	return c.files[inode], nil
}

func (c *pageCache) read(inode uint64, fd int, into []byte, at int64) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, err := unix.Pread(fd, into, at)
	if err != nil {
		return nil, err
	}
	if f := c.files[inode]; f != nil {
		for begin := at - at%pageSize; begin < at+int64(n); begin += pageSize {
			if page := f.pages[begin]; page != nil {
				copy(into[max(0, begin-at):n], page[max(0, at-begin):])
			}
		}
	}
	return into[:n], nil
}

// truncate discards a file's cached data beyond size.
func (c *pageCache) truncate(inode uint64, size int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f := c.files[inode]; f != nil {
		maps.DeleteFunc(f.pages, func(begin int64, _ []byte) bool { return begin >= size })
		if last := f.pages[size-size%pageSize]; last != nil {
			clear(last[size%pageSize:])
		}
	}
}

func (c *pageCache) sync(inode uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.writeBack(inode)
}

func (c *pageCache) syncAll() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for inode := range c.files {
		if err := c.writeBack(inode); err != nil {
			return err
		}
	}
	return nil
}

// writeBack writes a file's pages one by one, so a power failure may leave only the first of them.
func (c *pageCache) writeBack(inode uint64) error {
	f := c.files[inode]
	if f == nil {
		return nil
	}
	size, err := sizeOf(f.fd)
	if err != nil {
		return err
	}
	for _, begin := range slices.Sorted(maps.Keys(f.pages)) {
		if _, err := unix.Pwrite(f.fd, f.pages[begin][:max(0, min(pageSize, size-begin))], begin); err != nil {
			return err
		}
	}
	f.expiry.Stop()
	delete(c.files, inode)
	return unix.Close(f.fd)
}

func sizeOf(fd int) (int64, error) {
	var st unix.Stat_t
	err := unix.Fstat(fd, &st)
	return st.Size, err
}
