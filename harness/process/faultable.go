//go:build linux

package process

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Supports returns an error if this machine cannot inject the requested network or disk faults.
func Supports(parts harness.Faultable) error {
	if parts.Network {
		if err := checkSenders(); err != nil {
			return err
		}
	}
	if !parts.Disk {
		return nil
	}
	if (fence{pids: true}).try("/proc") != nil { // a PID namespace requires CAP_SYS_ADMIN, as mounting does
		return hint.Add(errors.New("disk faults require permission to mount a file system"), "run firedrill with sudo, or use --runtime container")
	}
	device, err := disk.OpenDevice()
	if err != nil {
		return hint.Add(fmt.Errorf("disk faults require FUSE: %w", err), "modprobe fuse")
	}
	return device.Close()
}

// addFaultSupport adds the environment variable and the files that the agent needs to inject faults; see agent.FaultableChroot. The
// caller must close the added files.
func (m *machine) addFaultSupport(attr *os.ProcAttr) error {
	if m.parts == (harness.Faultable{}) {
		return nil
	}
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		return err
	}
	go m.tellSenders(os.NewFile(uintptr(ends[0]), "senders"))
	attr.Env = append(attr.Env, agent.FaultableChroot)
	attr.Files = append(attr.Files, os.NewFile(uintptr(ends[1]), "senders"))
	if !m.parts.Disk {
		return nil
	}
	device, err := disk.OpenDevice()
	if err != nil {
		return err
	}
	attr.Sys.Unshareflags |= syscall.CLONE_NEWNS
	attr.Files = append(attr.Files, device)
	return nil
}
