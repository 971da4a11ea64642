package console

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
)

// The first signal ends a command, whichever it is, and the next ones say that it is heard.
func TestInterrupts(t *testing.T) {
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP} {
		var messages strings.Builder
		i, stop := CatchInterrupts(t.Context(), &messages)
		i.Handle(s)
		if err := context.Cause(i.Context); !errors.Is(err, ErrInterrupted) || messages.String() != "firedrill: interrupted, tearing down\n" {
			t.Errorf("%s: %v, %q", s, err, messages.String())
		}
		i.Handle(s)
		if !strings.Contains(messages.String(), "still tearing down\nhint: if you use SIGKILL, ") {
			t.Errorf("%s: %q", s, messages.String())
		}
		stop()
	}
}

// The programs that a command starts, such as ssh, are protected only if the signal remains ignored.
func TestNohupProtectsACommandAndItsChildren(t *testing.T) {
	signal.Ignore(syscall.SIGHUP) // as nohup does
	i, stop := CatchInterrupts(t.Context(), io.Discard)
	defer stop()
	caught := make(chan os.Signal, 2)
	defer i.Intercept(func(s os.Signal) bool { caught <- s; return true }, io.Discard)()

	if err := exec.CommandContext(t.Context(), "sh", "-c", "kill -HUP $PPID $$; kill -TERM $PPID").Run(); err != nil {
		t.Errorf("got %v, want the child to survive SIGHUP", err)
	}
	if s := <-caught; s != syscall.SIGTERM {
		t.Errorf("got the signal %q, want only %q", s, syscall.SIGTERM)
	}
}
