//go:build linux

package process

import (
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
)

// chrootedIn returns a rule that matches the processes chrooted into dir or a subdirectory. The root directory reliably identifies
// a host's processes: all descendants inherit it, whatever their session or process group, no other process has it, and it
// requires no PID list that could go stale.
func chrootedIn(dir string) eviction.Rule {
	return func(proc string) bool {
		root, err := os.Readlink(proc + "/root")
		return err == nil && within(dir, root) // Readlink fails for zombies and other users' processes
	}
}

// within reports whether path, as /proc shows it, is dir or is inside it.
func within(dir, path string) bool {
	path = strings.TrimSuffix(path, " (deleted)")
	return path == dir || strings.HasPrefix(path, dir+"/")
}
