package drillclient

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Client sends calls to a running drill.
type Client struct {
	In       io.Reader // nil: no input
	Console  *console.Console
	ExitCode *int // is set to the exit code of the call
}

// send sends one call to the drill that this process runs in.
func (cl Client) send(ctx context.Context, in io.Reader, out io.Writer, verb string, args ...string) error {
	socket, err := drillSocket()
	if err != nil {
		return err
	}
	resetSignals()
	call := bastion.Call{By: os.Getenv(realstep.ByVariable), Verb: verb, Args: args}
	return cl.finish(bastion.Do(ctx, socket, call, harness.Streams{In: in, Out: out, Err: cl.Console.Err}))
}

// finish turns the result of a call into the exit code or the error of the command.
func (cl Client) finish(code int, err error) error {
	var refusal *bastion.Refusal
	switch {
	case errors.As(err, &refusal):
		cl.Console.Complain(err)
	case errors.Is(err, bastion.ErrGone):
		return hint.Add(err, "the result is in the terminal that started the drill, and in the run directory")
	case err != nil:
		return err
	}
	*cl.ExitCode = code
	return nil
}

// drillSocket returns the socket of the drill that this process runs in.
func drillSocket() (string, error) {
	if socket := os.Getenv(realstep.SocketVariable); socket != "" {
		return socket, nil
	}
	return "", hint.Add(errors.New("no running drill was found: this command works only inside a runbook or a game day's shell"),
		"use `firedrill run SCENARIO --runbook FILE` or, on a game day, `firedrill shell`; both set %s for the programs that they start", realstep.SocketVariable)
}

// resetSignals restores the default signal handling, because a shell aborts its script only if the running command was killed
// by the signal. No cleanup is needed: the drill cancels the call when the connection closes.
func resetSignals() {
	signal.Reset(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
}
