//go:build linux

package boot

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// splitMountPoints returns the mount points to make before the fault-injection file system is mounted, and those inside it,
// which need its server. That file system may be one of the mount points itself.
func splitMountPoints(b realhost.Boot) (before, inside []string) {
	for _, dir := range b.MountPoints {
		switch {
		case dir == b.Disk:
		case b.Disk == "" || !strings.HasPrefix(dir, b.Disk+"/"):
			before = append(before, dir)
		default:
			inside = append(inside, dir)
		}
	}
	return before, inside
}

// makeMountPoints binds each directory onto itself, so its files stay on the host's disk. As with a disk of its own, removing
// or renaming the directory then fails with EBUSY, and a rename into it or out of it with EXDEV: see rename(2).
func makeMountPoints(dirs []string) error {
	for _, dir := range dirs {
		if err := makeMountPoint(dir); err != nil {
			return fmt.Errorf("make %s a mount point: %w", dir, err)
		}
	}
	return nil
}

func makeMountPoint(dir string) error {
	if leadsElsewhere(dir) {
		return nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil || isMountPoint(dir) {
		return err
	}
	if err := unix.Mount(dir, dir, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return err
	}
	// Leave the parent's peer group, or each later mount below the directory would appear twice: see mount_namespaces(7).
	return errors.Join(unix.Mount("", dir, "", unix.MS_PRIVATE, ""), unix.Mount("", dir, "", unix.MS_SHARED, ""))
}

// leadsElsewhere reports whether a path has a symbolic link or a file in it. A runbook can put one there, and must not choose
// where the next boot mounts.
func leadsElsewhere(dir string) bool {
	for ; dir != "/"; dir = filepath.Dir(dir) {
		if info, err := os.Lstat(dir); err == nil && !info.IsDir() {
			return true
		}
	}
	return false
}

// isMountPoint is always false before Linux 5.8, where a second mount does no harm.
func isMountPoint(dir string) bool {
	var stat unix.Statx_t
	return unix.Statx(unix.AT_FDCWD, dir, 0, 0, &stat) == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
