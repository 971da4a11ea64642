package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/relay"
)

// link is one session with an agent, as the client sees it.
type link struct {
	mux   *yamux.Session
	pumps sync.WaitGroup // the goroutines that read from the agent
	cut   atomic.Bool    // the session was closed because the agent stopped reading
}

// handshake performs the handshake on a session, and checks that the agent is from the same build. It closes the session on
// failure.
func handshake(ctx context.Context, session io.ReadWriteCloser) (*link, error) {
	forget := context.AfterFunc(ctx, func() { _ = session.Close() })
	defer forget()
	err := readGreeting(session)
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, session.Close())
	}
	mux, err := yamux.Client(&wholeFrames{ReadWriteCloser: session}, harnessMuxConfig())
	if err != nil {
		return nil, errors.Join(err, session.Close())
	}
	l := &link{mux: mux}
	var theirs bytes.Buffer
	_, err = l.ask(ctx, request{Verb: verbHello}, harness.Streams{Out: &theirs})
	if err == nil && theirs.String() != build() {
		err = otherBuild(theirs.String(), build())
	}
	if err != nil {
		return nil, errors.Join(err, mux.Close())
	}
	return l, nil
}

// errNoReply means that the link broke before the agent replied.
var errNoReply = errors.New("the session ended before the agent replied")

// cutLimit is how long a cancelled request may stay blocked before the session is closed. If the agent is frozen and the pipe
// to it is full, every write blocks, including the one that closes a stream, and yamux times out only after an hour (see
// muxConfig). cutLimit is longer than relay.HangUpLimit, so that an agent that reads but does not reply fails only the request.
const cutLimit = 2 * relay.HangUpLimit

// limit closes the session unless over is called within cutLimit after ctx is done.
func (l *link) limit(ctx context.Context) (over func()) {
	done := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-done:
		case <-time.After(cutLimit):
			l.cut.Store(true)
			_ = l.mux.Close() // it always succeeds
		}
	})
	return func() { stop(); close(done) }
}

// ask sends one request with the given streams, and returns its result code. When ctx is done, ask cancels the request, and the
// agent has relay.HangUpLimit to stop. If the agent does not even read the cancellation, the session is closed.
func (l *link) ask(ctx context.Context, req request, s harness.Streams) (code int, err error) {
	defer l.limit(ctx)() // runs last, because closing the stream may also block
	stream, err := l.open(req)
	if err != nil {
		return 0, l.failureCause(ctx, err)
	}
	code, err = relay.Call(ctx, stream, s)
	var told *relay.RemoteError
	switch {
	case err == nil:
		return code, nil
	case !errors.As(err, &told):
		return code, l.failureCause(ctx, err)
	case req.Verb == verbRun, req.Verb == verbExec: // commands return an error only if the agent or the session ends
		return code, l.failureCause(ctx, errNoReply)
	}
	return code, remoteError{text: told.Text, errno: syscall.Errno(code)}
}

// open opens a stream for a request and sends it.
func (l *link) open(req request) (*yamux.Stream, error) {
	stream, err := l.mux.OpenStream()
	if err != nil {
		return nil, errNoReply
	}
	if err := req.send(stream); err != nil {
		_ = stream.Close() // it failed already
		return nil, err
	}
	return stream, nil
}

// failureCause returns the underlying cause of a failed request.
func (l *link) failureCause(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil && l.cut.Load():
		return fmt.Errorf("%w, and the agent accepted no data for another %v: %w", context.Cause(ctx), cutLimit, harness.ErrAgentLost)
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case l.mux.IsClosed():
		return errNoReply
	}
	return err
}

// follow starts a streaming request, and calls read with the stream in a new goroutine. ctx applies only to sending the
// request.
func (l *link) follow(ctx context.Context, verb verb, read func(io.Reader)) error {
	defer l.limit(ctx)()
	stream, err := l.open(request{Verb: verb})
	if err != nil {
		return err
	}
	l.pumps.Go(func() {
		defer stream.Close()
		read(stream)
	})
	return nil
}

// close ends the session and returns when the pumps are done.
func (l *link) close() {
	_ = l.mux.Close() // it always succeeds
	l.pumps.Wait()
}
