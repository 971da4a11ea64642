//go:build linux

package boot

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shim"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

var errNotFirst = errors.New("boot: this is not the first process of a drill's container")

// Run boots a machine without a user namespace: it drops capabilities, starts the agent, and executes systemd. It returns only
// on failure.
func Run(b realhost.Boot) error {
	if os.Getpid() != 1 {
		return errNotFirst
	}
	runtime.LockOSThread() // only this thread and its children enter the new network namespace
	unix.Umask(0o022)
	setup, err := takeSetup()
	if err != nil {
		return err
	}
	if err := applyNewAddress(&b); err != nil {
		return err
	}
	if err := errors.Join(isolate(b), mount(b)); err != nil {
		return err
	}
	return start(b, setup, Confine)
}

// applyNewAddress updates b.Address if the drill has assigned the machine a new IP address.
func applyNewAddress(b *realhost.Boot) error {
	moved, err := os.ReadFile(realhost.AddressPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = b.Address.UnmarshalText(moved)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", realhost.AddressPath, err)
	}
	return nil
}

// start makes the mount points, mounts the fault-injection file system, calls restrict, applies the setup, starts the agent,
// and executes systemd.
func start(b realhost.Boot, setup *realhost.Setup, restrict func() error) (err error) {
	if b.Supervisor == layout.Systemd {
		if err := shim.InstallHook(b.Unit); err != nil {
			return err
		}
	}
	before, inside := splitMountPoints(b)
	if err := makeMountPoints(before); err != nil {
		return err
	}
	var failing *disk.Mounted
	if b.Disk != "" {
		if failing, err = disk.MountShared(b.Disk); err != nil {
			return err
		}
	}
	if err := restrict(); err != nil {
		return err
	}

	agent := exec.Command(realhost.Program, "agent", "real")
	agent.Stderr = os.Stderr
	agent.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if failing == nil {
		err = apply(setup)
	} else {
		agent.ExtraFiles, err = failing.Start(exec.Command(realhost.Program, "agent", "disk", "."), func() error {
			if err := makeMountPoints(inside); err != nil {
				return err
			}
			return apply(setup)
		})
	}
	if err != nil {
		return err
	}
	if err := agent.Start(); err != nil {
		return fmt.Errorf("start the agent: %w", err)
	}
	first := []string{"/sbin/init"}
	if b.Supervisor == "" {
		signal.Ignore(syscall.SIGCHLD) // then the kernel reaps orphans: see wait(2)
		first = []string{"/bin/sleep", "infinity"}
	}
	return fmt.Errorf("run %s: %w", first[0], unix.Exec(first[0], first, []string{"container=docker"}))
}

// takeSetup returns the setup and removes its file. At later boots it returns nil.
func takeSetup() (*realhost.Setup, error) {
	setup, err := readSetup()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return setup, os.Remove(realhost.SetupPath)
}

func readSetup() (setup *realhost.Setup, err error) {
	text, err := os.ReadFile(realhost.SetupPath)
	if err == nil {
		err = json.Unmarshal(text, &setup)
	}
	return setup, err
}

func apply(setup *realhost.Setup) error {
	if setup == nil {
		return nil
	}
	if err := runCommand(setup.Finish); err != nil {
		return fmt.Errorf("add firedrill and etcd to the machine: %w", err)
	}
	for _, file := range setup.Files {
		if err := write(file.Path, file.Content, file.Mode); err != nil {
			return fmt.Errorf("set up the host: %w", err)
		}
	}
	if err := runCommand(append([]string{"/bin/sh", "-c", setup.Script, "setup"}, setup.Args...)); err != nil {
		return fmt.Errorf("set up the host: %w", err)
	}
	for _, dir := range setup.Dirs {
		if err := addDir(dir); err != nil {
			return fmt.Errorf("create the directory %s: %w", dir, err)
		}
	}
	return write(realhost.FirstBootPath, nil, 0o644)
}

// addDir creates a directory with the owner of its parent, unless the path exists.
func addDir(dir string) error {
	if _, err := os.Lstat(dir); err == nil {
		return nil
	}
	var parent unix.Stat_t
	if err := errors.Join(os.MkdirAll(dir, 0o755), unix.Stat(path.Dir(dir), &parent)); err != nil {
		return err
	}
	return os.Chown(dir, int(parent.Uid), int(parent.Gid))
}

func runCommand(argv []string) error {
	command := exec.Command(argv[0], argv[1:]...)
	command.Stderr = os.Stderr
	return command.Run()
}

// write replaces a file. A symbolic link is replaced, not followed.
func write(name string, content []byte, mode fs.FileMode) error {
	_ = os.Remove(name) // if it matters, the write fails too
	return errors.Join(os.MkdirAll(path.Dir(name), 0o755), os.WriteFile(name, content, mode))
}
