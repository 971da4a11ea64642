package bastion

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/relay"
)

// ErrGone means that the drill ended before the call, or during it.
var ErrGone = errors.New("the drill is over or was stopped")

// Do sends one call to the bastion at the path socket and returns its exit code. A nil In is an
// empty input.
//
// If the code is CodeRefused, the error is a *Refusal: the request cannot be carried out. If the code is CodeBroke, the error
// wraps ErrGone when the drill is over. When ctx or a failed stream interrupted the call, it is the cause of ctx or the
// stream's error. A call that fails Check is not sent.
func Do(ctx context.Context, socket string, c Call, s harness.Streams) (code int, err error) {
	if err := c.Check(); err != nil {
		return CodeBroke, err
	}
	s.In = realstep.PeekAnswers(s.In)
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return CodeBroke, unreachable(ctx, socket, err)
	}
	if err := operation.WriteCall(conn, c); err != nil {
		return CodeBroke, errors.Join(unreachable(ctx, socket, err), conn.Close())
	}
	code, err = relay.Call(ctx, conn, s)
	var told *relay.RemoteError
	switch {
	case err == nil:
		return code, nil
	case errors.As(err, &told) && code == CodeRefused:
		return code, &Refusal{told}
	case errors.Is(err, relay.ErrCut):
		return CodeBroke, fmt.Errorf("%s was interrupted: %w (%w)", c.Verb, ErrGone, err)
	}
	return CodeBroke, err
}

// unreachable returns why a call could not be sent.
func unreachable(ctx context.Context, socket string, err error) error {
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, syscall.EPIPE), errors.Is(err, syscall.ECONNRESET):
		return fmt.Errorf("%w: no response at %s", ErrGone, socket)
	}
	return fmt.Errorf("connect to the drill at %s: %w", socket, err)
}
