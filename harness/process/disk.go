//go:build linux

package process

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
)

const (
	// binDir is where a host has its etcd tools.
	binDir = "usr/local/bin"
	// firmwareDir and agentPath locate the agent on a host, outside the usual directories. The agent is reinstalled at every
	// power-on, so that a host still boots after a runbook has wiped its disk.
	firmwareDir = ".firedrill"
	agentFile   = "firedrill"
	agentPath   = "/" + firmwareDir + "/" + agentFile
)

var etcdTools = []string{"etcd", "etcdctl", "etcdutl"}

// installPrograms fills the directory from which hosts hard-link their programs. The agent is a copy of the running executable. The etcd
// tools are links to that copy, or are copied from etcdBin if it is set.
func installPrograms(dir, etcdBin string) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	agent := filepath.Join(dir, agentFile)
	// Avoid os.Executable, because the file at that path may have been replaced.
	if err := copyProgram("/proc/self/exe", agent); err != nil {
		return fmt.Errorf("copy the firedrill binary: %w", err)
	}
	if etcdBin != "" {
		return copyTools(etcdBin, dir)
	}
	for _, tool := range etcdTools {
		if err := os.Link(agent, filepath.Join(dir, tool)); err != nil {
			return fmt.Errorf("cannot install %s for the hosts: %w", tool, err)
		}
	}
	return nil
}

// copyTools copies the etcd tools from a directory into another, which need not exist.
func copyTools(from, to string) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, tool := range etcdTools {
		if err := copyProgram(filepath.Join(from, tool), filepath.Join(to, tool)); err != nil {
			return fmt.Errorf("cannot install %s for the hosts: %w", tool, err)
		}
	}
	return nil
}

// copyProgram copies an executable. It blocks forks while the copy is open for writing: a forked child would hold the
// descriptor until it calls exec, and the kernel refuses to run a file that is open for writing ("text file busy", which
// affects concurrent drills).
func copyProgram(from, to string) (err error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o755)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	_, err = io.Copy(out, in)
	return err
}

// format creates a new host's root directory and installs the etcd tools from the directory tools. If upgrade is set, the
// version in that directory is made available too.
func format(root, tools, upgrade string) error {
	dirs := []struct {
		path string
		mode fs.FileMode
	}{
		{"", 0o755}, {"etc/kubernetes/manifests", 0o755}, {"root", 0o700}, {"run", 0o755},
		{"tmp", 0o777 | fs.ModeSticky}, {"var/lib", 0o755}, {"var/log", 0o755}, {binDir, 0o755},
	}
	for _, d := range dirs {
		path := filepath.Join(root, d.path)
		if err := os.MkdirAll(path, 0o755); err != nil {
			return err
		}
		// MkdirAll applied the umask, so set the exact mode.
		if err := os.Chmod(path, d.mode); err != nil {
			return err
		}
	}
	if upgrade == "" {
		return linkTools(tools, filepath.Join(root, binDir))
	}
	// Copy the active tools, because an upgrade overwrites them, and hard links would spread the change to all hosts.
	return errors.Join(copyTools(tools, filepath.Join(root, binDir)),
		linkTools(tools, filepath.Join(root, harness.OldEtcd)), linkTools(upgrade, filepath.Join(root, harness.NewEtcd)))
}

func linkTools(from, to string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, tool := range etcdTools {
		if err := os.Link(filepath.Join(from, tool), filepath.Join(to, tool)); err != nil {
			return err
		}
	}
	return nil
}

// installAgent installs the agent in a host's root directory. A runbook may have changed anything there, so a symlink at the agent's
// directory is removed, not followed.
func installAgent(root, programs string) error {
	disk, err := os.OpenRoot(root)
	if err != nil {
		return err
	}
	defer disk.Close()
	if err := disk.RemoveAll(firmwareDir); err != nil {
		return err
	}
	if err := disk.Mkdir(firmwareDir, 0o755); err != nil {
		return err
	}
	dir, err := disk.Open(firmwareDir)
	if err != nil {
		return err
	}
	defer dir.Close()
	agent := filepath.Join(programs, agentFile)
	if unix.Linkat(unix.AT_FDCWD, agent, int(dir.Fd()), agentFile, 0) == nil {
		return nil
	}

	// fuse-overlayfs 1.10 sometimes refuses a link while other hosts remove theirs.
	// A path through the descriptor follows no symlink in the host's root directory.
	if err := copyProgram(agent, fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), agentFile)); err != nil {
		return fmt.Errorf("copy to %s: %w", filepath.Join(root, agentPath), err)
	}
	return nil
}
