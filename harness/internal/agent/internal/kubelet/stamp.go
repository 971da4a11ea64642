//go:build linux

package kubelet

import (
	"errors"
	"io/fs"
	"syscall"
	"time"
)

// stampGrain is the coarsest expected resolution of file timestamps. Two writes within this interval may get the same
// timestamp.
const stampGrain = 100 * time.Millisecond

// stamp is file metadata that detects changes without reading the content. The zero value is not reliable.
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
