package record

import (
	"errors"
	"os"
	"syscall"
)

// minRoom is the free space that HasRoom requires, in bytes.
const minRoom = 1 << 20

// HasRoom reports whether a directory has space for minRoom more bytes.
func HasRoom(dir string) bool {
	f, err := os.CreateTemp(dir, ".room-")
	if err != nil {
		return !errors.Is(err, syscall.ENOSPC)
	}
	_, err = f.Write(make([]byte, minRoom))
	err = errors.Join(err, f.Close(), os.Remove(f.Name()))
	return !errors.Is(err, syscall.ENOSPC)
}
