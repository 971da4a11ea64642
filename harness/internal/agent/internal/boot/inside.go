//go:build linux

package boot

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"runtime"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// RunInside runs as PID 1 inside a host's user namespace. It changes the root directory, starts the agent, and executes
// systemd.
func RunInside(b realhost.Boot) error {
	if os.Getpid() != 1 {
		return errNotFirst
	}
	var o orders
	if err := json.NewDecoder(os.Stdin).Decode(&o); err != nil {
		return fmt.Errorf("read the boot configuration: %w", err)
	}
	runtime.LockOSThread() // only this thread and its children enter the new cgroup namespace
	if err := unix.Unshare(unix.CLONE_NEWCGROUP); err != nil {
		return fmt.Errorf("create a cgroup namespace: %w", err)
	}
	if err := changeRoot(); err != nil {
		return err
	}
	if err := configure(hostLink, b.Address, b.IPv6...); err != nil {
		return fmt.Errorf("configure eth0: %w", err)
	}
	allowPing()
	if o.Probe {
		_, err := ConnectClients(b)
		return err
	}
	return start(b, o.Setup, func() error { return filterCalls(denyKernel()) })
}

// fileSystem is a line of fstab(5).
type fileSystem struct {
	source, dir, kind string
	flags             uintptr
	options           string
}

const (
	noSpecialFiles = unix.MS_NOSUID | unix.MS_NODEV
	noPrograms     = noSpecialFiles | unix.MS_NOEXEC
)

var kernelMounts = []fileSystem{
	{"proc", "/proc", "proc", noPrograms, ""},
	{"sysfs", "/sys", "sysfs", noPrograms | unix.MS_RDONLY, ""},
}

// hostMounts lists the mounts that https://systemd.io/CONTAINER_INTERFACE requires, plus the host's /var and firedrill's
// directory.
var hostMounts = slices.Concat(kernelMounts, []fileSystem{
	{"cgroup2", cgroupDir, "cgroup2", noPrograms, ""},
	{"tmpfs", "/run", "tmpfs", noSpecialFiles, "mode=755"},
	{"tmpfs", "/dev", "tmpfs", unix.MS_NOSUID, "mode=755"},
	{"tmpfs", "/dev/shm", "tmpfs", noSpecialFiles, "mode=1777"},
	{"devpts", "/dev/pts", "devpts", unix.MS_NOSUID | unix.MS_NOEXEC, "newinstance,ptmxmode=666,mode=620,gid=5"},
	{"mqueue", "/dev/mqueue", "mqueue", noPrograms, ""},
	{hostVar, "/var", "", unix.MS_BIND | unix.MS_REC, ""},
	{path.Dir(realhost.Program), path.Dir(realhost.Program), "", unix.MS_BIND, ""},
})

func (f fileSystem) mountBelow(root string) error {
	if err := os.MkdirAll(root+f.dir, 0o755); err != nil {
		return err
	}
	if err := unix.Mount(f.source, root+f.dir, f.kind, f.flags, f.options); err != nil {
		return fmt.Errorf("mount %s: %w", f.dir, err)
	}
	return nil
}

// changeRoot makes realhost.HostRoot the root. It moves the mount, because Docker's seccomp profile denies pivot_root.
func changeRoot() error {
	const root = realhost.HostRoot
	if err := unix.Mount(root, root, "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("mount the host's root: %w", err)
	}
	for _, m := range hostMounts {
		if err := m.mountBelow(root); err != nil {
			return err
		}
	}
	if err := addDevices(root); err != nil {
		return fmt.Errorf("populate /dev: %w", err)
	}
	if err := os.Chdir(root); err != nil {
		return err
	}
	err := errors.Join(unix.Mount(".", "/", "", unix.MS_MOVE, ""), unix.Chroot("."), unix.Mount("", "/", "", unix.MS_SHARED|unix.MS_REC, ""))
	if err != nil {
		return fmt.Errorf("change the root: %w", err)
	}
	return nil
}

// addDevices mounts the container's devices, because a user namespace cannot create any.
func addDevices(root string) error {
	var errs []error
	for _, device := range []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty", disk.Device} {
		if _, err := os.Stat(device); err == nil {
			errs = append(errs, os.WriteFile(root+device, nil, 0o600), unix.Mount(device, root+device, "", unix.MS_BIND, ""))
		}
	}
	for link, to := range map[string]string{
		"ptmx": "pts/ptmx", "fd": "/proc/self/fd", "stdin": "/proc/self/fd/0", "stdout": "/proc/self/fd/1", "stderr": "/proc/self/fd/2",
	} {
		errs = append(errs, os.Symlink(to, root+"/dev/"+link))
	}
	return errors.Join(errs...)
}
