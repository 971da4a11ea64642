//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
)

// ExecProgram replaces Shell.Exec in a system container. It always runs one of the host's programs, never a built-in command.
// As with ssh, background processes keep running after it returns.
func ExecProgram(ctx context.Context, argv []string, streams harness.Streams) int {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env = child.Env()
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := runToEnd(ctx, cmd, streams); err != nil {
		fmt.Fprintln(streams.Err, "sh:", err)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, exec.ErrNotFound) {
			return exitNotFound
		}
		return exitNotRun
	}
	status := cmd.ProcessState.Sys().(syscall.WaitStatus)
	if status.Signaled() {
		return exitSignal + int(status.Signal())
	}
	return status.ExitStatus()
}

// runToEnd runs a program. When ctx ends, it kills the program's group and descendants.
func runToEnd(ctx context.Context, cmd *exec.Cmd, streams harness.Streams) error {
	stdin, endInput, err := feed(streams.In)
	if err != nil {
		return err
	}
	defer endInput()
	cmd.Stdin = stdin
	flush, err := connectOutput(cmd, streams.Out, streams.Err, true)
	if err != nil {
		return err
	}
	defer flush()
	for _, pipe := range []any{cmd.Stdin, cmd.Stdout, cmd.Stderr} {
		_ = pipe.(*os.File).Chmod(0o666) // so that a user other than root can open /dev/stdout
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { killFamily(cmd.Process.Pid) })()
	if err := cmd.Wait(); cmd.ProcessState == nil {
		return err
	}
	return nil
}

func killFamily(group int) {
	_ = syscall.Kill(-group, syscall.SIGSTOP) // so that it starts no more processes
	for _, pid := range child.Family(group) {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	_ = syscall.Kill(-group, syscall.SIGKILL)
}
