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

	"github.com/etcd-firedrill/firedrill/harness/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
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
	// A user namespace may mount these only if it has a mount of them in which nothing is covered, and the engine covers
	// parts: see mount_too_revealing in the kernel's fs/namespace.c.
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

// handOverFUSE gives the container's own node of the device to the host's root. It leaves a node alone that the engine has
// mounted, because that is this machine's.
func handOverFUSE() error {
	var node, dir unix.Stat_t
	if unix.Stat(disk.Device, &node) == nil && unix.Stat(path.Dir(disk.Device), &dir) == nil && node.Dev == dir.Dev {
		return os.Chown(disk.Device, realhost.FirstID, realhost.FirstID)
	}
	return nil
}

// Probe returns an error unless this container can have a host with a user namespace. It boots one as far as that needs no
// files of a host.
func Probe() error {
	if err := prepareContainer(); err != nil {
		return err
	}
	if err := makeHostDirs(realhost.HostRoot, hostVar); err != nil {
		return fmt.Errorf("user ID %d is not available in containers (the engine may be rootless): %w", realhost.FirstID, err)
	}
	unused := netip.MustParseAddr("192.0.2.1")
	h, err := startHost(realhost.Boot{Address: unused, Endpoint: unused}, orders{Probe: true})
	if err != nil {
		return err
	}
	return h.wait()
}

// orders are the standard input of a host's first process. They come when its network and its cgroup are ready.
type orders struct {
	Setup *realhost.Setup // nil: this is not the first boot
	Probe bool            // end before the first program of the host would run
}

// host is one boot of a host with a user namespace.
type host struct {
	first  *exec.Cmd
	wait   func() error // until all its processes have ended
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
	if err := h.tunnel.connect(first.Process.Pid, b.Endpoint); err != nil {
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

// kill cuts the host's power. The kernel kills the other processes of a PID namespace with the first: see pid_namespaces(7).
func (h *host) kill() error {
	_ = h.first.Process.Kill() // it may have ended
	_ = h.wait()               // by this signal
	removeCgroup(cgroupOf(h.first.Process.Pid))
	return h.tunnel.remove()
}
