//go:build linux

package child

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Parent starts processes from a thread that lives as long as the agent; see agent.Parent.
type Parent interface {
	Start(start func() error) error
}

// Start starts cmd in its own process group. Without cmd.Stdin the input is empty. All streams must be files, because
// os/exec would open /dev/null, which a host need not have, and it stops copying output when the reader is slow.
func Start(from Parent, cmd *exec.Cmd) (*Process, error) {
	if cmd.Stdin == nil {
		empty, err := EmptyInput()
		if err != nil {
			return nil, err
		}
		defer empty.Close()
		cmd.Stdin = empty
	}
	for _, stream := range []any{cmd.Stdin, cmd.Stdout, cmd.Stderr} {
		if file, ok := stream.(*os.File); !ok || file == nil {
			return nil, errors.New("a stream is not a file")
		}
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := from.Start(cmd.Start); err != nil {
		return nil, err
	}
	return &Process{cmd: cmd, PID: cmd.Process.Pid}, nil
}

// OutputLinger is how long the output of an exited process is still read, if a process that left its group holds it open.
const OutputLinger = time.Second

// Process is a child and its process group.
type Process struct {
	cmd *exec.Cmd
	PID int

	mu     sync.Mutex
	reaped bool // the PID may have been reused
}

// Signal sends a signal to the process, but not to its group.
func (p *Process) Signal(sig syscall.Signal) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reaped {
		return os.ErrProcessDone
	}
	return unix.Kill(p.PID, sig)
}

// Kill kills the process and its group.
func (p *Process) Kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.reaped {
		// ESRCH: all of them are gone already.
		_ = unix.Kill(-p.PID, unix.SIGKILL)
	}
}

// Wait waits for the process to exit, kills the rest of its group, and returns its status. It kills the group before it
// reaps the leader, so that the group's ID cannot have been reused.
func (p *Process) Wait() (syscall.WaitStatus, error) {
	for {
		err := unix.Waitid(unix.P_PID, p.PID, nil, unix.WEXITED|unix.WNOWAIT, nil)
		if err == nil {
			break
		}
		if !errors.Is(err, unix.EINTR) {
			return 0, fmt.Errorf("wait for process %d: %w", p.PID, err)
		}
	}
	p.mu.Lock()
	_ = unix.Kill(-p.PID, unix.SIGKILL)
	p.reaped = true
	p.mu.Unlock()

	err := p.cmd.Wait()
	reapGroup(p.PID)
	if p.cmd.ProcessState == nil {
		return 0, fmt.Errorf("wait for process %d: %w", p.PID, err)
	}
	return p.cmd.ProcessState.Sys().(syscall.WaitStatus), nil
}

// reapGroup reaps the killed members of a group. They are the agent's children only where it is PID 1; elsewhere
// reapGroup returns at once. A group's ID is not reused while it has members, and freed IDs are reused last.
func reapGroup(group int) {
	for {
		_, err := unix.Wait4(-group, nil, 0, nil)
		if err != nil && !errors.Is(err, unix.EINTR) {
			return
		}
	}
}

// PauseChanged reports whether the process was stopped or continued since the last call. ok is false if neither.
func (p *Process) PauseChanged() (paused, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for !p.reaped {
		const stopped, continued = 5, 6 // CLD_STOPPED, CLD_CONTINUED in waitid(2)
		var info unix.Siginfo
		err := unix.Waitid(unix.P_PID, p.PID, &info, unix.WSTOPPED|unix.WCONTINUED|unix.WNOHANG, nil)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil || info.Signo == 0 {
			break
		}
		paused = info.Code == stopped
		ok = info.Code == stopped || info.Code == continued
	}
	return paused, ok
}

// EmptyInput returns a file that always reads EOF. It replaces /dev/null, which a host may not have.
func EmptyInput() (*os.File, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	return r, w.Close()
}
