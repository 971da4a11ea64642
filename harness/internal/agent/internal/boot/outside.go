//go:build linux

package boot

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path"
	"strconv"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// prepareContainer makes the container ready for a host with a user namespace.
func prepareContainer() error {
	if os.Getpid() != 1 {
		return errNotFirst
	}
	unix.Umask(0o022)
	if err := os.Mkdir(outerDir, 0o700); err != nil {
		return err
	}
	// A user namespace can mount proc and sysfs only if a fully visible mount of each exists, but the engine masks parts of its
	// mounts. See mount_too_revealing in the kernel's fs/namespace.c.
	for _, m := range kernelMounts {
		if err := m.mountBelow(outerDir); err != nil {
			return err
		}
	}
	if err := delegateCgroup(); err != nil {
		return fmt.Errorf("set up the host's cgroup: %w", err)
	}
	return handOverFUSE()
}

// handOverFUSE makes the host's root user the owner of /dev/fuse. It skips a bind-mounted device node, which belongs to the
// machine that runs the container engine.
func handOverFUSE() error {
	var node, dir unix.Stat_t
	if unix.Stat(disk.Device, &node) == nil && unix.Stat(path.Dir(disk.Device), &dir) == nil && node.Dev == dir.Dev {
		return os.Chown(disk.Device, realhost.FirstID, realhost.FirstID)
	}
	return nil
}

// Probe returns an error unless this container can run a host in a user namespace. It runs the boot sequence up to the first
// step that requires the host's files.
func Probe() error {
	if err := prepareContainer(); err != nil {
		return err
	}
	if err := makeHostDirs(realhost.HostRoot, hostVar); err != nil {
		return fmt.Errorf("user ID %d is not available in containers (the engine may be rootless): %w", realhost.FirstID, err)
	}
	unused := netip.MustParseAddr("192.0.2.1")
	h, err := startHost(realhost.Boot{Address: unused, Endpoint: unused, Clients: unused.Next()}, orders{Probe: true})
	if err != nil {
		return err
	}
	return h.wait()
}

// orders is the boot configuration that a host's PID 1 reads from standard input. It is sent once the host's network and cgroup
// are ready.
type orders struct {
	Setup *realhost.Setup // nil: this is not the first boot
	Probe bool            // end before the first program of the host would run
}

// host is a running host in a user namespace. Each boot creates a new value.
type host struct {
	first  *exec.Cmd
	wait   func() error // blocks until all of the host's processes have exited
	tunnel tunnel
}

// startHost starts RunInside in new namespaces. After an error the container must end.
func startHost(b realhost.Boot, o orders) (*host, error) {
	described, err := json.Marshal(b)
	if err != nil {
		return nil, err
	}
	ids := []syscall.SysProcIDMap{{HostID: realhost.FirstID, Size: realhost.IDs}}
	first := exec.Command(realhost.Program, "agent", "boot-inside")
	first.Env = append(os.Environ(), realhost.BootVariable+"="+string(described))
	first.Stderr = os.Stderr
	first.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWNET | unix.CLONE_NEWUTS | unix.CLONE_NEWIPC,
		UidMappings: ids, GidMappings: ids, GidMappingsEnableSetgroups: true, Credential: &syscall.Credential{}, Setsid: true,
	}
	input, err := first.StdinPipe()
	if err != nil {
		return nil, err
	}
	defer input.Close()
	if err := first.Start(); err != nil {
		return nil, fmt.Errorf("create a user namespace: %w", err)
	}
	h := &host{first: first, wait: sync.OnceValue(first.Wait)}
	if err := moveToNewCgroup(first.Process.Pid); err != nil {
		return nil, fmt.Errorf("set up the host's cgroup: %w", err)
	}
	if h.tunnel, err = newTunnel(b); err != nil {
		return nil, fmt.Errorf("add a network link (requires the vxlan kernel module): %w", err)
	}
	if err := h.tunnel.connect(first.Process.Pid, b); err != nil {
		return nil, err
	}
	return h, json.NewEncoder(input).Encode(o)
}

// cgroupOf returns the cgroup of the host that has this first process.
func cgroupOf(pid int) string { return fmt.Sprintf("%s/host-%d", cgroupDir, pid) }

// removeCgroup removes an empty cgroup and its children, because a container may see hundreds of boots. It ignores errors,
// because the engine removes the rest with the container.
func removeCgroup(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if entry.IsDir() {
			removeCgroup(path.Join(dir, entry.Name()))
		}
	}
	_ = unix.Rmdir(dir)
}

// moveToNewCgroup moves a process into a new child of the container's cgroup, and delegates that to the host's root: see
// "Delegation" in the kernel's Documentation/admin-guide/cgroup-v2.rst.
func moveToNewCgroup(pid int) error {
	dir := cgroupOf(pid)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, name := range []string{"", "cgroup.procs", "cgroup.threads", "cgroup.subtree_control"} {
		if err := os.Chown(path.Join(dir, name), realhost.FirstID, realhost.FirstID); err != nil {
			return err
		}
	}
	return os.WriteFile(dir+"/cgroup.procs", []byte(strconv.Itoa(pid)), 0)
}

// kill simulates a power failure by killing the host's PID 1. The kernel then kills the rest of the namespace: see
// pid_namespaces(7).
func (h *host) kill() error {
	_ = h.first.Process.Kill() // it may have ended
	_ = h.wait()               // the error only reports the kill
	removeCgroup(cgroupOf(h.first.Process.Pid))
	return h.tunnel.remove()
}
