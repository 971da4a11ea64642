package runtimes

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/hardware"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// MemoryDiskWarning returns a warning if hosts that are processes have their disks in memory, and nil otherwise.
func MemoryDiskWarning() error {
	if dir, err := filepath.EvalSymlinks(os.TempDir()); err == nil && hardware.This(dir).Disk == "tmpfs" {
		return hint.Add(fmt.Errorf("%s is a tmpfs, so the hosts' data is stored in memory, and restores are faster than on a disk", os.TempDir()),
			"set TMPDIR to a directory on a disk, such as /var/tmp")
	}
	return nil
}
