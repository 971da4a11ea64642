//go:build linux

package boot

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// mount makes firedrill's directories read-only, and delegates the container's cgroup to systemd.
func mount(b realhost.Boot) error {
	// The engine bind-mounts these files at each start. Unmount them, so that they can be edited and replaced as on a real
	// machine.
	for _, name := range []string{"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"} {
		_ = unix.Unmount(name, unix.UMOUNT_NOFOLLOW) // a runbook may have put a link there
	}
	for _, own := range []string{path.Dir(realhost.Program), realhost.BootDir} {
		if err := errors.Join(unix.Mount(own, own, "", unix.MS_BIND, ""), remount(own, unix.MS_RDONLY)); err != nil {
			return fmt.Errorf("make %s read-only: %w", own, err)
		}
	}
	if b.Supervisor == "" {
		return nil
	}
	if err := delegateCgroup(); err != nil {
		return fmt.Errorf("create a cgroup for systemd: %w; "+
			"system containers require Docker 20.10 or later, running as root, and cgroup v2 or hybrid cgroups", err)
	}
	return nil
}

// remount changes the flags of one mount in the container, and not those of its file system.
func remount(dir string, flags uintptr) error {
	return unix.Mount("", dir, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_NOSUID|unix.MS_NODEV|flags, "")
}

const cgroupDir = "/sys/fs/cgroup"

// delegateCgroup makes the container's own cgroup writable, as https://systemd.io/CONTAINER_INTERFACE asks. In a private
// cgroup namespace a mount of cgroup2 shows only that cgroup: see cgroup_namespaces(7).
func delegateCgroup() error {
	var mounted unix.Statfs_t
	if err := unix.Statfs(cgroupDir, &mounted); err != nil {
		return err
	}
	if mounted.Type != unix.CGROUP2_SUPER_MAGIC { // an engine on cgroup v2 has mounted it, read-only
		if err := unix.Mount("cgroup2", cgroupDir, "cgroup2", unix.MS_RDONLY, ""); err != nil {
			return err
		}
	}
	// Every cgroup but the root has this file: see the kernel's Documentation/admin-guide/cgroup-v2.rst.
	if _, err := os.Stat(cgroupDir + "/cgroup.type"); err != nil {
		return errors.New("the container is in the machine's root cgroup")
	}
	// cgroup.procs lists processes outside the container as PID 0. Retry, because the engine appears there briefly during an
	// exec.
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	err := wait.UntilOr(ctx, 10*time.Millisecond, "the container has a cgroup of its own", func(context.Context) (bool, string, error) {
		pids, err := os.ReadFile(cgroupDir + "/cgroup.procs")
		return err == nil && !slices.Contains(strings.Fields(string(pids)), "0"), "the cgroup contains other processes", err
	})
	if err != nil {
		return err
	}
	if err := remount(cgroupDir, unix.MS_NOEXEC); err != nil {
		return err
	}
	return unix.Access(cgroupDir, unix.W_OK)
}
