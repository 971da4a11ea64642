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
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// link is one session with an agent, as the client sees it.
type link struct {
	mux   *yamux.Session
	pumps sync.WaitGroup // read etcd's status and log
	cut   atomic.Bool    // the session was ended because the agent took nothing in
}

// shakeHands makes a link of a session. It closes the session if it fails.
func shakeHands(ctx context.Context, session io.ReadWriteCloser) (*link, error) {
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

// cutLimit is how long a request may hold on after ctx has ended. An agent that
// takes nothing in (a frozen one, with the pipe to it full) holds up whatever
// writes to the session, the closing of a stream included, and yamux gives up
// after muxConfig's hour. It is longer than relay.HangUpLimit: an agent that merely
// does not reply costs the request and not the session.
const cutLimit = 2 * relay.HangUpLimit

// limit ends the session if a request is not over cutLimit after ctx has ended.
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

// ask makes one request, with these streams, and returns the code with which it ended.
// When ctx ends, it hangs up, and the agent has relay.HangUpLimit to end what it does. If the agent
// does not even read that, the session is given up.
func (l *link) ask(ctx context.Context, req request, s harness.Streams) (code int, err error) {
	defer l.limit(ctx)() // the last to be undone: closing the stream may hang too
	stream, err := l.open(req)
	if err != nil {
		return 0, l.blame(ctx, err)
	}
	code, err = relay.Call(ctx, stream, s)
	var told *relay.RemoteError
	switch {
	case err == nil:
		return code, nil
	case !errors.As(err, &told):
		return code, l.blame(ctx, err)
	case req.Verb == verbRun, req.Verb == verbExec: // a command has no error, unless the agent or its session ends
		return code, l.blame(ctx, errNoReply)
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

// blame returns why a request broke off.
func (l *link) blame(ctx context.Context, err error) error {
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

// follow makes a request that has no end, and has its stream read by read. ctx
// bounds the making alone.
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
