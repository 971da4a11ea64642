//go:build unix

package tether

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os/exec"
	"syscall"
)

// Run is like cmd.Run, but it also kills the program's process group when the program has ended or this process has died.
// On a machine without /bin/sh, such as firedrill's own image, it cannot do that after its own death.
func Run(cmd *exec.Cmd) error {
	wait, err := start(cmd)
	if err != nil {
		return err
	}
	return wait()
}

// start starts a program as the leader of a new session and process group, and tells a watcher the number of the group.
func start(cmd *exec.Cmd) (wait func() error, err error) {
	watcher, stopWatcher, err := startWatcher()
	if err != nil {
		return nil, fmt.Errorf("start the shell that ends the program with firedrill: %w", err)
	}

	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		stopWatcher()
		return nil, err
	}
	group := cmd.Process.Pid
	fmt.Fprintln(watcher, group)

	return func() error {
		defer stopWatcher()
		err := cmd.Wait()
		_ = syscall.Kill(-group, syscall.SIGKILL) // it fails if the group is empty
		return err
	}, nil
}

// watcherScript reads the number of a process group, and kills that group at the end of its input.
const watcherScript = `read -r group || exit; read -r rest; kill -s KILL -- "-$group"`

// startWatcher runs watcherScript, and returns its input.
func startWatcher() (input io.Writer, stop func(), err error) {
	shell := exec.Command("/bin/sh", "-c", watcherScript)
	shell.Env = []string{}
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // it must survive a signal to our process group
	input, err = shell.StdinPipe()
	if err != nil {
		return nil, nil, err
	}

	err = shell.Start()
	if errors.Is(err, fs.ErrNotExist) {
		return io.Discard, func() {}, nil
	}
	if err != nil {
		return nil, nil, err
	}
	return input, func() {
		_ = shell.Process.Kill() // it may have ended
		_ = shell.Wait()         // it reports that signal
	}, nil
}
