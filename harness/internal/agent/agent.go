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
	realboot "github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/boot"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/inspect"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shell"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/slowdown"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/relay"
)

// LogPath is where etcd's log is kept on a host. At 32 MiB the file is renamed to LogPath + ".1", in place of the older one.
const LogPath = "/var/log/etcd.log"

// ServeOptions configures an agent. The zero value is valid.
type ServeOptions struct {
	Host    string        // the host's name, for messages
	Grace   time.Duration // between SIGTERM and SIGKILL when etcd is to stop; 0: 10 s
	BackOff BackOff
	// Listing is how long etcd keeps running after its manifest has become invalid. The default is 20 s, the interval at which
	// a kubelet rereads the manifest directory (fileCheckFrequency).
	Listing time.Duration
}

// BackOff sets the delay before the agent restarts an etcd that exited on its own, with any status. The first restart is
// immediate. The second waits for First, and the delay then doubles up to Most. The sequence starts over once etcd has run for
// Reset. The defaults are 0.2 s, 5 s and 10 s.
type BackOff struct{ First, Most, Reset time.Duration }

// Agent runs on a host and executes the harness's requests. Run supervises etcd for the lifetime of the agent. Serve handles
// one session, which is a connection from the harness; sessions may open and close while Run is active.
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
	session    atomic.Pointer[yamux.Session] // the most recent session
	watchdog   watchdog.Watchdog

	power    context.Context // cancelled by Close
	powerOff context.CancelFunc

	mu   sync.Mutex
	work sync.WaitGroup // Run, sessions and background jobs
}

// supervisor keeps etcd running, or watches the program that does. It records what happens in a lifecycle.History.
type supervisor interface {
	// Run supervises etcd until ctx is done, and then lets etcd shut down gracefully. If power is done, Run returns at once.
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

// New returns an agent that manages the machine it runs on, with "/" as the root directory.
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
		Unsupported: func(command string) {
			a.history.Record(nil, &harness.HostEvent{Kind: harness.CommandUnsupported, Text: command})
		},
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

// enter registers work that Close must wait for. It fails if the agent is closed.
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

// Close kills etcd and every process that sessions have started, and waits until all of the agent's work has finished.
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

// Serve handles requests until the session ends or ctx is done; neither is an error. It then closes the session and stops the
// processes that the requests started, except etcd.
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
		// Serve fails only if the client has disconnected.
		_ = relay.Serve(ctx, stream, func(ctx context.Context, s harness.Streams) (int, error) { return a.do(ctx, req, s) })
	}
}

// do executes any request other than the long-lived watch, log and dial. code is a command's exit status, or else the errno of
// err.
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
	case verbForgetStarts:
		a.history.ForgetStarts()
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
