//go:build linux

package agent

import (
	"cmp"
	"context"
	"encoding/json"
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

// ServeOptions say how an agent runs its host. The zero value is complete.
type ServeOptions struct {
	Host    string        // the host's name, for messages
	Grace   time.Duration // between SIGTERM and SIGKILL when etcd is to stop; 0: 10 s
	BackOff BackOff
	// Listing is how long an etcd runs on whose manifest has become invalid; 0: 20 s, after which a
	// kubelet lists the directory anew (its fileCheckFrequency).
	Listing time.Duration
}

// BackOff says how long the supervisor waits before it starts an etcd again
// that ended without being asked to, whatever its exit status. The first
// restart is immediate; the nth after it waits First doubled n-1 times, at most
// Most. A run of Reset or longer starts the count anew. Zeros: 0.2 s, 5 s, 10 s.
type BackOff struct{ First, Most, Reset time.Duration }

// delay is the wait before the start that follows n failures in a row, from 2.
func (b BackOff) delay(n int) time.Duration {
	d := b.First
	for range n - 2 {
		if d >= b.Most {
			break
		}
		d *= 2
	}
	return min(d, b.Most)
}

func (o ServeOptions) complete() ServeOptions {
	o.Grace = cmp.Or(o.Grace, 10*time.Second)
	o.Listing = cmp.Or(o.Listing, 20*time.Second)
	o.BackOff.First = cmp.Or(o.BackOff.First, 200*time.Millisecond)
	o.BackOff.Most = cmp.Or(o.BackOff.Most, 5*time.Second)
	o.BackOff.Reset = cmp.Or(o.BackOff.Reset, 10*time.Second)
	return o
}

// Agent is the host's side. Run supervises etcd for the agent's whole life;
// Serve answers one session, and sessions may come and go meanwhile.
type Agent struct {
	opt        ServeOptions
	board      *board
	log        *etcdLog
	parent     *Parent
	supervisor *supervisor
	jobs       *jobs

	power    context.Context // ends with Close
	powerOff context.CancelFunc

	writers atomic.Int64 // requests that may be writing the manifest

	mu   sync.Mutex
	work sync.WaitGroup // Run, and what sessions asked for
}

// New returns an agent for the machine it is called on: its root is "/".
func New(opt ServeOptions) *Agent {
	opt = opt.complete()
	a := &Agent{opt: opt, board: newBoard(), log: newEtcdLog(LogPath), parent: NewParent()}
	a.power, a.powerOff = context.WithCancel(context.Background())
	a.supervisor = newSupervisor(opt, a.board, a.log, a.parent)
	a.jobs = &jobs{agent: a}
	return a
}

var errClosed = errors.New("the agent is closed")

// enter counts work that Close has to wait for.
func (a *Agent) enter() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.power.Err() != nil {
		return errClosed
	}
	a.work.Add(1)
	return nil
}

// Run supervises etcd until ctx ends, and then stops it as if its manifest had
// been removed. It is called once.
func (a *Agent) Run(ctx context.Context) error {
	if err := a.enter(); err != nil {
		return err
	}
	defer a.work.Done()
	a.supervisor.run(ctx, a.power)
	return nil
}

// Close kills etcd and all that sessions have started, and returns when
// nothing of the agent is left.
func (a *Agent) Close() {
	a.mu.Lock()
	closed := a.power.Err() != nil
	a.powerOff()
	a.mu.Unlock()
	a.work.Wait()
	if !closed {
		a.parent.Close()
		a.log.close()
	}
}

// Serve answers a session until it ends, which is not an error, or ctx does. It
// owns the session and closes it. What the session's requests have started is
// ended with it; etcd is not.
func (a *Agent) Serve(ctx context.Context, session io.ReadWriteCloser) error {
	if err := a.enter(); err != nil {
		return errors.Join(err, session.Close())
	}
	defer a.work.Done()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(a.power, cancel)()
	unblock := context.AfterFunc(ctx, func() { _ = session.Close() })
	if _, err := io.WriteString(session, greeting+"\n"); err != nil {
		return errors.Join(fmt.Errorf("greet on %s: %w", a.opt.Host, err), session.Close())
	}
	mux, err := yamux.Server(session, muxConfig())
	if err != nil {
		return errors.Join(err, session.Close())
	}
	defer mux.Close()
	unblock()
	defer context.AfterFunc(ctx, func() { _ = mux.Close() })()

	var requests sync.WaitGroup
	defer requests.Wait()
	defer cancel()
	for {
		stream, err := mux.AcceptStream()
		if err != nil {
			return nil
		}
		requests.Go(func() { a.answer(ctx, stream) })
	}
}

// answer carries out one request.
func (a *Agent) answer(ctx context.Context, stream *yamux.Stream) {
	defer stream.Close()
	req, err := readRequest(stream)
	switch {
	case err != nil: // the session ended
	case req.Verb == verbWatch:
		a.tellNews(ctx, stream)
	case req.Verb == verbLog:
		a.tellLog(ctx, stream)
	default:
		// It fails only if nobody listens any more.
		_ = relay.Serve(ctx, stream, func(ctx context.Context, s harness.Streams) (int, error) { return a.do(ctx, req, s) })
	}
}

func (a *Agent) do(ctx context.Context, req request, s harness.Streams) (code int, err error) {
	switch req.Verb {
	case verbRun, verbExec, verbUpload, verbUploadTree:
		select {
		case <-a.supervisor.up: // or a manifest that is written now would count as one that the host came up with
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
		a.writers.Add(1)
		defer func() { a.supervisor.lookNow(ctx, a.writers.Add(-1) == 0) }()
	}
	switch req.Verb {
	case verbHello:
		_, err = io.WriteString(s.Out, build())
	case verbRun, verbExec:
		return a.run(ctx, req, s), context.Cause(ctx)
	case verbUpload:
		err = writeFile(req.Path, req.Mode, s.In)
	case verbUploadTree:
		err = unpackInto(ctx, req.Path, s.In)
	case verbDownload:
		err = readFile(req.Path, s.Out)
	case verbDownloadTree:
		err = zipTree(ctx, req.Path, s.Out)
	case verbConditions:
		err = a.supervisor.faultable.apply(*req.Conditions)
	case verbSignal:
		err = a.supervisor.signal(ctx, syscall.Signal(req.Signal))
	case verbEtcd:
		n, _ := a.board.latest()
		err = json.NewEncoder(s.Out).Encode(n)
	default:
		err = fmt.Errorf("nobody here knows how to %q", req.Verb)
	}
	errno, _ := errors.AsType[syscall.Errno](err)
	return int(errno), err
}

// tellNews writes the news until the session ends.
func (a *Agent) tellNews(ctx context.Context, w io.Writer) {
	last, out := 0, json.NewEncoder(w)
	for {
		items, changed := a.board.since(last)
		for _, n := range items {
			if out.Encode(n) != nil {
				return
			}
			last = n.Number
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// tellLog writes etcd's log until the session ends.
func (a *Agent) tellLog(ctx context.Context, w io.Writer) {
	for {
		text, err := a.log.fetch(ctx)
		if err == nil {
			_, err = w.Write(text)
		}
		if err != nil {
			return
		}
	}
}
