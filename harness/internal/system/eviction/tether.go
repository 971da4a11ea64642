//go:build unix

package eviction

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"syscall"
)

// This file runs a user's program so that neither it nor its background jobs outlive firedrill, even after SIGKILL.
//
// The program runs in a session of its own. A shell waits on a pipe from firedrill, and kills the program's process group
// when the pipe is closed. A process that leaves the group is not ended.
//
// If firedrill has a terminal, the program stays in firedrill's process group, so that sudo and ssh can ask for a password.
// Then only the program itself is killed.
//
// The guard process of harness/internal/wire/operator is stricter, but it requires Linux and a call to operator.Main. A binary that only runs
// rehearsals may have neither.

// RunTethered is like cmd.Run, but also kills the program's process group when the program exits or this process dies. The second case
// requires /bin/sh, which some systems lack, including firedrill's own image.
func RunTethered(cmd *exec.Cmd) error {
	wait, err := start(cmd)
	if err != nil {
		return err
	}
	return wait()
}

// start starts a program, and tells a watcher what to kill.
func start(cmd *exec.Cmd) (wait func() error, err error) {
	watcher, stopWatcher, err := startWatcher()
	if err != nil {
		return nil, fmt.Errorf("start the watchdog shell that stops the program when firedrill exits: %w", err)
	}

	ownGroup := !hasTerminal()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: ownGroup}
	if err := cmd.Start(); err != nil {
		stopWatcher()
		return nil, err
	}
	target := cmd.Process.Pid
	if ownGroup {
		target = -target // as kill(2) names a process group
	}
	fmt.Fprintln(watcher, target)

	return func() error {
		defer stopWatcher()
		err := cmd.Wait()
		if ownGroup {
			_ = syscall.Kill(target, syscall.SIGKILL) // it fails if the group is empty
		}
		return err
	}, nil
}

// hasTerminal reports whether this process has a controlling terminal.
func hasTerminal() bool {
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	_ = terminal.Close() // nothing was written
	return true
}

// watcherScript reads the number of a process or a process group, and kills it at the end of its input.
const watcherScript = `read -r target || exit; read -r rest; kill -s KILL -- "$target"`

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
		_ = shell.Wait()         // the error only reports the kill
	}, nil
}
