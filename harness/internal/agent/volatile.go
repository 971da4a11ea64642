//go:build linux

package agent

import (
	"os"
	"path"
	"syscall"
)

// emptyVolatile empties directories such as /tmp, as a reboot would. It skips file systems that are mounted inside them. As a
// safeguard, it does nothing unless the directory of ownProgram exists, which every runtime creates on a drill's hosts.
func emptyVolatile(dirs ...string) {
	if _, err := os.Stat(path.Dir(ownProgram)); err != nil {
		return
	}
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // a host need not have it
		for _, e := range entries {
			var above, own syscall.Stat_t
			name := path.Join(dir, e.Name())
			if e.IsDir() && syscall.Stat(dir, &above) == nil && syscall.Stat(name, &own) == nil && own.Dev == above.Dev {
				emptyVolatile(name)
			}
			_ = os.Remove(name) // a mount point stays
		}
	}
}
