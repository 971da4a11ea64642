//go:build linux

package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Mounted is a file system whose server has not started yet. Only mounting needs SYS_ADMIN.
type Mounted struct{ device, below *os.File }

// MountShared mounts a file system over a directory, for all users. The kernel checks their permissions.
func MountShared(dir string) (*Mounted, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	below, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	device, err := OpenDevice()
	if err != nil {
		return nil, errors.Join(err, below.Close())
	}
	return &Mounted{device, below}, mount(dir, device, ",allow_other,default_permissions")
}

// Start starts server, a command that calls Serve for ".". It then calls fill to create the initial files, and syncs them. It
// returns the server's standard input and output, to be passed to Connect.
func (m *Mounted) Start(server *exec.Cmd, fill func() error) ([]*os.File, error) {
	defer m.device.Close()
	defer m.below.Close()
	server.Dir = fmt.Sprint("/proc/self/fd/", m.below.Fd())
	server.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	server.ExtraFiles = []*os.File{m.device}
	server.Stderr = os.Stderr
	requests, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	out, answers, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	server.Stdin = requests
	server.Stdout = answers
	if err := errors.Join(server.Start(), requests.Close(), answers.Close()); err != nil {
		return nil, fmt.Errorf("start the file system: %w", err)
	}
	d := Connect(in, out)
	if err := d.Set(harness.DiskFault{}); err != nil {
		return nil, err
	}
	return []*os.File{in, out}, errors.Join(fill(), d.Sync())
}
