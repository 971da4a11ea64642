//go:build linux

package operator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
)

// protectEtcd makes the directories of this machine's own etcd read-only, because a runbook may mistakenly change them instead
// of those on a drill's host. The mount namespace must already be isolated. A missing directory is skipped, because creating it
// would change the machine.
func protectEtcd() error {
	for _, dir := range []string{harness.DataDir, "/etc/kubernetes"} {
		if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := readOnly(dir); err != nil {
			return fmt.Errorf("make %s read-only: %w", dir, err)
		}
	}
	return nil
}

// readOnly bind-mounts a directory read-only over itself, including its submounts.
func readOnly(dir string) error {
	if err := unix.Mount(dir, dir, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return err
	}
	if unix.MountSetattr(unix.AT_FDCWD, dir, unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}) == nil {
		return nil
	}
	// Linux before 5.12 has no mount_setattr, and a remount leaves the mounts below writable. In a user namespace it
	// must repeat these flags, which have the same values in statfs.
	var st unix.Statfs_t
	if err := unix.Statfs(dir, &st); err != nil {
		return err
	}
	kept := uintptr(st.Flags) & (unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC)
	return unix.Mount("", dir, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY|kept, "")
}
