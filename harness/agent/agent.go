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
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/etcd-firedrill/firedrill/harness"
	realboot "github.com/etcd-firedrill/firedrill/harness/agent/internal/boot"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/inspect"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/shell"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/slowdown"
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
	opt        ServeOptions
	parent     *Parent
	faultable  *faultable
	supervisor supervisor
	history    *lifecycle.History
	shell      *shell.Shell
	files      inspect.Host
	exec       func(ctx context.Context, argv []string, s harness.Streams) int
	dial       realboot.Dial
	session    atomic.Pointer[yamux.Session] // the latest
	watchdog   watchdog.Watchdog

	power    context.Context // ends with Close
	powerOff context.CancelFunc

	mu   sync.Mutex
	work sync.WaitGroup // Run, sessions and background jobs
}

// supervisor keeps etcd running, or watches the program that does. It records what happens in a lifecycle.History.
type supervisor interface {
	// Run works until ctx ends, and then lets etcd stop in order. If power ends, it returns at once.
	Run(ctx, power context.Context)
	// BeginWrite announces a request that may change how etcd runs. end returns when the history shows the change.
	BeginWrite(context.Context) (end func(), err error)
	// Settle returns when the history shows the effect of a background job.
	Settle(context.Context)
	Signal(context.Context, syscall.Signal) error
	StartEtcd(context.Context) error
	StopEtcd(context.Context) error
	StreamLog(context.Context, io.Writer)
}

// New returns an agent for the machine it is called on: its root is "/".
func New(opt ServeOptions) *Agent {
	a := newAgent(opt)
	k := kubelet.New(a.kubeletConfig())
	a.supervisor = k
	a.history = k.History
	return a
}

// newAgent returns an agent that lacks its supervisor and its history.
func newAgent(opt ServeOptions) *Agent {
	a := &Agent{opt: opt, dial: realboot.DialLocally, parent: NewParent()}
	a.power, a.powerOff = context.WithCancel(context.Background())
	a.faultable = newFaultable(a.parent)
	a.shell = &shell.Shell{
		Parent: a.parent, SyncDisk: a.faultable.sync, KeepJob: (&jobs{agent: a}).keep,
		SignalEtcd: func(ctx context.Context, sig syscall.Signal) error { return a.supervisor.Signal(ctx, sig) },
		EtcdPID:    func() int { status, _ := a.history.Latest(); return status.State.PID },
	}
	a.exec = a.shell.Exec
	return a
}

func (a *Agent) kubeletConfig() kubelet.Config {
	return kubelet.Config{
		Grace:   cmp.Or(a.opt.Grace, 10*time.Second),
		Listing: cmp.Or(a.opt.Listing, 20*time.Second),
		BackOff: kubelet.BackOff{
			First: cmp.Or(a.opt.BackOff.First, 200*time.Millisecond),
			Most:  cmp.Or(a.opt.BackOff.Most, 5*time.Second),
			Reset: cmp.Or(a.opt.BackOff.Reset, 10*time.Second),
		},
		ManifestDir: path.Dir(harness.ManifestPath), LogPath: LogPath,
		Parent: a.parent, Ready: a.faultable.ready, Forward: a.faultable.forward,
	}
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
	a.supervisor.Run(ctx, a.power)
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
		return errors.Join(fmt.Errorf("send the handshake on %s: %w", a.opt.Host, err), session.Close())
	}
	mux, err := yamux.Server(&wholeFrames{ReadWriteCloser: a.watchdog.Observe(session)}, muxConfig())
	if err != nil {
		return errors.Join(err, session.Close())
	}
	defer mux.Close()
	unblock()
	a.session.Store(mux)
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
		a.history.Stream(ctx, stream)
	case req.Verb == verbLog:
		a.supervisor.StreamLog(ctx, stream)
	case req.Verb == verbDial:
		a.dialFor(ctx, stream, req.Address)
	default:
		// It fails only if nobody listens any more.
		_ = relay.Serve(ctx, stream, func(ctx context.Context, s harness.Streams) (int, error) { return a.do(ctx, req, s) })
	}
}

// do carries out a request that has an end. The code is a command's exit status, or else the errno of err.
func (a *Agent) do(ctx context.Context, req request, s harness.Streams) (code int, err error) {
	switch req.Verb {
	case verbRun, verbExec, verbUpload, verbUploadTree, verbStartEtcd, verbStopEtcd:
		end, err := a.supervisor.BeginWrite(ctx)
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
		return a.exec(ctx, req.Argv, s), context.Cause(ctx)
	case verbUpload, verbUploadTree, verbDownload, verbDownloadTree:
		err = transfer(ctx, req, s)
	case verbConditions:
		err = a.faultable.apply(*req.Conditions)
	case verbDiskSpace:
		err = a.faultable.measure(s.Out)
	case verbSlowdown:
		_, err = fmt.Fprint(s.Out, slowdown.Measure())
	case verbInspect:
		var state etcdfiles.State
		if state, err = a.files.Inspect(ctx, req.Query); err == nil {
			err = json.NewEncoder(s.Out).Encode(state)
		}
	case verbSignal:
		err = a.supervisor.Signal(ctx, syscall.Signal(req.Signal))
	case verbStartEtcd:
		err = a.supervisor.StartEtcd(ctx)
	case verbStopEtcd:
		err = a.supervisor.StopEtcd(ctx)
	case verbEtcd:
		if lazy, ok := a.supervisor.(refresher); ok {
			lazy.Refresh(ctx)
		}
		status, _ := a.history.Latest()
		err = json.NewEncoder(s.Out).Encode(status)
	default:
		err = fmt.Errorf("unknown agent request %q", req.Verb)
	}
	errno, _ := errors.AsType[syscall.Errno](err)
	return int(errno), err
}
