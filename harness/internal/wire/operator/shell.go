//go:build linux

package operator

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Run starts the shell as a process group of its own and returns when it has ended.
// code is its exit status (128+n: ended by signal n).
//
// If In is our terminal, the shell controls it, like any nested shell: Ctrl-C goes to its commands, and if it is
// suspended, so are we. It is not guarded, and its background jobs keep running.
//
// When ctx is done, the shell's process group and the foreground process group get SIGHUP, as if the terminal had closed, and
// SIGKILL 2 s later. Run then returns the cause of ctx.
func (s Shell) Run(ctx context.Context) (code int, err error) {
	if ctx.Err() != nil {
		return -1, context.Cause(ctx)
	}
	has, err := terminalOf(s.In)
	if err != nil {
		return -1, fmt.Errorf("start %s: %w", s.Path, err)
	}
	attr := &syscall.SysProcAttr{Setpgid: true}
	if has != nil {
		attr.Foreground = true
		attr.Ctty = has.fd
	}
	process, err := os.StartProcess(s.Path, append([]string{s.Path}, s.Args...), &os.ProcAttr{Env: s.Env, Files: []*os.File{s.In, s.Out, s.Err}, Sys: attr})
	if err != nil {
		return -1, hint.Add(fmt.Errorf("start %s: %w", s.Path, err), "set SHELL to the shell that you want to use")
	}
	// Reclaiming the terminal from the background raises SIGTTOU, which would stop this process. Ignore it only after starting
	// the shell, because children inherit ignored signals.
	signal.Ignore(syscall.SIGTTOU)
	defer signal.Reset(syscall.SIGTTOU)
	r := running{pid: process.Pid, terminal: has, ended: make(chan struct{})}
	_ = process.Release() // r.wait reaps the shell, and also notices when it is suspended
	go r.wait()
	select {
	case <-r.ended:
	case <-ctx.Done():
		r.hangUp()
	}
	has.restore()
	if r.err != nil {
		return -1, fmt.Errorf("wait for %s: %w", s.Path, r.err)
	}
	if r.status.Signaled() {
		code = exitSignal + int(r.status.Signal())
	} else {
		code = r.status.ExitStatus()
	}
	if r.hungUp {
		err = context.Cause(ctx)
	}
	return code, err
}

// terminal is the controlling terminal, with the state to restore after the shell has used it.
type terminal struct {
	fd, group int // group is our process group, which was in the foreground
	modes     *unix.Termios
}

// terminalOf returns a file's terminal; nil if the file is not our controlling terminal. It
// fails in the background, where the terminal belongs to others.
func terminalOf(f *os.File) (*terminal, error) {
	fd := int(f.Fd())
	holder, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP)
	if err != nil {
		return nil, nil
	}
	modes, err := unix.IoctlGetTermios(fd, unix.TCGETS)
	if err != nil {
		return nil, fmt.Errorf("inspect the terminal: %w", err)
	}
	if holder != unix.Getpgrp() {
		return nil, hint.Add(errors.New("the shell requires the terminal, but firedrill is running in the background"), "run the command without &")
	}
	return &terminal{fd: fd, group: holder, modes: modes}, nil
}

// restore takes the terminal back, with the modes that it had. A shell that was killed leaves its line editor's modes.
func (t *terminal) restore() {
	if t == nil {
		return
	}
	_ = unix.IoctlSetPointerInt(t.fd, unix.TIOCSPGRP, t.group)
	_ = unix.IoctlSetTermios(t.fd, unix.TCSETS, t.modes)
}

// running is a shell that was started.
type running struct {
	pid      int
	terminal *terminal
	ended    chan struct{} // closed when the shell has exited
	hungUp   bool

	mu     sync.Mutex // held while reaping and signaling, so that a reused PID is never signaled
	gone   bool
	status syscall.WaitStatus
	err    error
}

// wait waits until the shell has ended. While it is suspended, so are we.
func (r *running) wait() {
	defer close(r.ended)
	for {
		// WNOWAIT leaves the shell unreaped until mu is held, so that its PID cannot be reused before then.
		err := unix.Waitid(unix.P_PID, r.pid, nil, unix.WEXITED|unix.WSTOPPED|unix.WNOWAIT, nil)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		r.mu.Lock()
		if err == nil {
			_, err = syscall.Wait4(r.pid, &r.status, syscall.WUNTRACED|syscall.WNOHANG, nil)
		}
		r.gone = err != nil || r.status.Exited() || r.status.Signaled()
		r.err = err
		gone := r.gone
		r.mu.Unlock()
		if gone {
			return
		}
		r.suspended()
	}
}

// suspended suspends this process after the shell was suspended, and resumes the shell when this process is resumed.
func (r *running) suspended() {
	t := r.terminal
	if t == nil {
		return
	}
	shells, err := unix.IoctlGetTermios(t.fd, unix.TCGETS)
	t.restore()
	_ = syscall.Kill(0, syscall.SIGSTOP)
	_ = unix.IoctlSetPointerInt(t.fd, unix.TIOCSPGRP, r.pid)
	if err == nil {
		_ = unix.IoctlSetTermios(t.fd, unix.TCSETS, shells)
	}
	r.signal(syscall.SIGCONT)
}

// signal sends a signal to the shell's process group and to the terminal's foreground process group.
func (r *running) signal(sig syscall.Signal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.gone {
		return
	}
	_ = syscall.Kill(-r.pid, sig)
	if t := r.terminal; t != nil {
		if holder, err := unix.IoctlGetInt(t.fd, unix.TIOCGPGRP); err == nil && holder > 0 && holder != r.pid && holder != t.group {
			_ = syscall.Kill(-holder, sig)
		}
	}
}

// hangUp ends the shell.
func (r *running) hangUp() {
	r.hungUp = true
	r.signal(syscall.SIGHUP)
	r.signal(syscall.SIGCONT) // a stopped process handles no signal
	select {
	case <-r.ended:
	case <-time.After(grace):
		r.signal(syscall.SIGKILL)
		<-r.ended
	}
}
