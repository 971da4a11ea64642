//go:build linux

package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/shell"
	"github.com/etcd-firedrill/firedrill/harness/relay"
)

// LogPath is where etcd's log is kept on a host. At 32 MiB the file is renamed to LogPath + ".1", in place of the older one.
const LogPath = "/var/log/etcd.log"

// ServeOptions say how an agent runs its host. The zero value is complete.
type ServeOptions struct {
	Host    string        // the host's name, for messages
	Grace   time.Duration // between SIGTERM and SIGKILL when etcd is to stop; 0: 10 s
	BackOff BackOff
	// Listing is how long an etcd runs on whose manifest has become invalid; 0: 20 s, after which a
	// kubelet lists the directory anew (its fileCheckFrequency).
	Listing time.Duration
}

// BackOff says how long the agent waits before it starts an etcd again
// that ended without being asked to, whatever its exit status. The first
// restart is immediate; the nth after it waits First doubled n-1 times, at most
// Most. A run of Reset or longer starts the count anew. Zeros: 0.2 s, 5 s, 10 s.
type BackOff struct{ First, Most, Reset time.Duration }

// Agent is the host's side. Run supervises etcd for the agent's whole life;
// Serve answers one session, and sessions may come and go meanwhile.
type Agent struct {
	opt       ServeOptions
	parent    *Parent
	faultable *faultable
	kubelet   *kubelet.Kubelet
	shell     *shell.Shell

	power    context.Context // ends with Close
	powerOff context.CancelFunc

	mu   sync.Mutex
	work sync.WaitGroup // Run, sessions and background jobs
}

// New returns an agent for the machine it is called on: its root is "/".
func New(opt ServeOptions) *Agent {
	a := &Agent{opt: opt, parent: NewParent()}
	a.power, a.powerOff = context.WithCancel(context.Background())
	a.faultable = newFaultable(a.parent)
	a.kubelet = kubelet.New(kubelet.Config{
		Grace:   cmp.Or(opt.Grace, 10*time.Second),
		Listing: cmp.Or(opt.Listing, 20*time.Second),
		BackOff: kubelet.BackOff{
			First: cmp.Or(opt.BackOff.First, 200*time.Millisecond),
			Most:  cmp.Or(opt.BackOff.Most, 5*time.Second),
			Reset: cmp.Or(opt.BackOff.Reset, 10*time.Second),
		},
		ManifestDir: path.Dir(harness.ManifestPath), LogPath: LogPath,
		Parent: a.parent, Ready: a.faultable.ready, Forward: a.faultable.forward,
	})
	a.shell = &shell.Shell{
		Parent: a.parent, SignalEtcd: a.kubelet.Signal, SyncDisk: a.faultable.sync, KeepJob: (&jobs{agent: a}).keep,
		EtcdPID: func() int { status, _ := a.kubelet.History.Latest(); return status.State.PID },
	}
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
	a.kubelet.Run(ctx, a.power)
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
		a.kubelet.History.Stream(ctx, stream)
	case req.Verb == verbLog:
		a.kubelet.StreamLog(ctx, stream)
	default:
		// It fails only if nobody listens any more.
		_ = relay.Serve(ctx, stream, func(ctx context.Context, s harness.Streams) (int, error) { return a.do(ctx, req, s) })
	}
}

// do carries out a request that has an end. The code is a command's exit status, or else the errno of err.
func (a *Agent) do(ctx context.Context, req request, s harness.Streams) (code int, err error) {
	switch req.Verb {
	case verbRun, verbExec, verbUpload, verbUploadTree:
		end, err := a.kubelet.BeginWrite(ctx)
		if err != nil {
			return 0, err
		}
		defer end()
	}
	switch req.Verb {
	case verbHello:
		_, err = io.WriteString(s.Out, build())
	case verbRun:
		return a.shell.Run(ctx, req.Script, s), context.Cause(ctx)
	case verbExec:
		return a.shell.Exec(ctx, req.Argv, s), context.Cause(ctx)
	case verbUpload, verbUploadTree, verbDownload, verbDownloadTree:
		err = transfer(ctx, req, s)
	case verbConditions:
		err = a.faultable.apply(*req.Conditions)
	case verbSignal:
		err = a.kubelet.Signal(ctx, syscall.Signal(req.Signal))
	case verbEtcd:
		status, _ := a.kubelet.History.Latest()
		err = json.NewEncoder(s.Out).Encode(status)
	default:
		err = fmt.Errorf("the agent knows no request %q", req.Verb)
	}
	errno, _ := errors.AsType[syscall.Errno](err)
	return int(errno), err
}
