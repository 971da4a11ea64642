package program

import (
	"context"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// Command returns a command without a terminal, so that a prompt fails at once. Cancelling it kills its children too.
func Command(ctx context.Context, name string, args ...string) (*exec.Cmd, *Stderr) {
	cmd := exec.CommandContext(ctx, name, args...)
	stderr := new(Stderr)
	cmd.Stderr = stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.WaitDelay = time.Second
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd, stderr
}

// Stderr keeps the last lines of a program's standard error, 32 KiB at most.
type Stderr struct{ Tail string }

func (s *Stderr) Write(p []byte) (int, error) {
	s.Tail += string(p)
	if excess := len(s.Tail) - 32<<10; excess > 0 {
		_, s.Tail, _ = strings.Cut(s.Tail[excess:], "\n") // drop the partial line, because half a password could not be redacted
	}
	return len(p), nil
}
