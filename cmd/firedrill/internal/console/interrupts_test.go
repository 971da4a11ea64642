package console

import (
	"context"
	"errors"
	"os"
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
