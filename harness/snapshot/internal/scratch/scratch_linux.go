package scratch

import (
	"os"

	"golang.org/x/sys/unix"
)

// nameless returns a file in dir without a name. It disappears when it is closed, however
// we end, and hosts of the process runtime can have hard links to it.
func nameless(dir string) (*os.File, error) {
	if f, err := os.OpenFile(dir, os.O_RDWR|unix.O_TMPFILE, 0o600); err == nil {
		return f, nil
	}
	return unnamed(dir) // not every file system has them
}
