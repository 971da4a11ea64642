//go:build linux

package kubelet

import (
	"errors"
	"io/fs"
	"syscall"
	"time"
)

// stampGrain is the coarsest resolution of file times. A file that is younger may change again without a new time or size.
const stampGrain = 100 * time.Millisecond

// stamp identifies a version of a file without its content. The zero value identifies none.
type stamp struct {
	reliable bool // an equal stamp later proves that the file has not changed
	exists   bool

	device, inode uint64
	size          int64
	mode          uint32
	modified      syscall.Timespec
	changed       syscall.Timespec
}

// stampOf returns the stamp of a file, which may be missing.
func stampOf(path string) stamp {
	var st syscall.Stat_t
	if err := syscall.Stat(path, &st); err != nil {
		return stamp{reliable: errors.Is(err, fs.ErrNotExist)}
	}
	return stamp{
		reliable: time.Since(time.Unix(st.Ctim.Unix())) > stampGrain, exists: true,
		device: st.Dev, inode: st.Ino, size: st.Size, mode: st.Mode, modified: st.Mtim, changed: st.Ctim,
	}
}
