package scratch

import (
	"os"

	"golang.org/x/sys/unix"
)

// nameless creates an unnamed file in dir with O_TMPFILE. The file disappears when it is closed, even if this process is
// killed. Hosts of the process runtime can still create hard links to it.
func nameless(dir string) (*os.File, error) {
	if f, err := os.OpenFile(dir, os.O_RDWR|unix.O_TMPFILE, 0o600); err == nil {
		return f, nil
	}
	return unnamed(dir) // not every file system supports O_TMPFILE
}
