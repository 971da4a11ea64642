package runtimes

import (
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// diskTempDir is for temporary files that do not belong in memory; see file-hierarchy(7).
const diskTempDir = "/var/tmp"

// PreferDisk sets TMPDIR to a directory on a disk, if the user has not set it and its default is in memory, as on Debian 13. A
// restore in memory could meet an RTO that no disk meets.
func PreferDisk() {
	if os.Getenv("TMPDIR") == "" && isInMemory(os.TempDir()) && unix.Access(diskTempDir, unix.W_OK) == nil && !isInMemory(diskTempDir) {
		_ = os.Setenv("TMPDIR", diskTempDir) // it fails only for an invalid name
	}
}

// MemoryDiskWarning returns a warning if hosts that are processes have their disks in memory, and nil otherwise.
func MemoryDiskWarning() error {
	if isInMemory(os.TempDir()) {
		return hint.Add(fmt.Errorf("%s is a tmpfs, so the hosts' data is stored in memory, and restores are faster than on a disk", os.TempDir()),
			"set TMPDIR to a directory on a disk, such as "+diskTempDir)
	}
	return nil
}

func isInMemory(dir string) bool {
	dir, err := filepath.EvalSymlinks(dir)
	return err == nil && hardware.This(dir).Disk == "tmpfs"
}
