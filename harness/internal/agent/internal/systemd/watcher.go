//go:build linux

package systemd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shim"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// processPoll is the polling interval for etcd's process; a poll is one read in /proc. unitPoll is the interval for querying
// systemd in the absence of events, because editing a file leaves no journal entry.
const (
	processPoll = 50 * time.Millisecond
	unitPoll    = 2 * time.Second
)

// Config configures a Watcher. All fields are required.
type Config struct {
	Unit    string
	Program string          // etcd's argv[0]
	Shims   net.Listener    // at shim.Socket
	Ready   <-chan struct{} // etcd does not start before it is closed
	Forward lifecycle.Forward
}

// Watcher records the starts, exits and state of the etcd processes on a systemd host.
type Watcher struct {
	History *lifecycle.History

	config Config
	log    *lifecycle.Log
	booted chan struct{} // closed when systemd has answered
	news   atomic.Bool   // systemd has logged something about the unit, or about itself, since the last look
	stale  atomic.Bool   // a request may have changed the unit since the last look

	mu       sync.Mutex
	unit     unit // as last seen
	looked   time.Time
	running  []*process // the oldest first
	data     lifecycle.Data
	booting  bool   // the unit has neither started etcd nor been idle since the boot
	restarts int    // NRestarts at etcd's last start, or when the unit was last idle
	ended    string // the last invocation whose end was recorded
}

// process is one run of etcd.
type process struct {
	pid        int
	given      string // the settings at etcd's start, in the format of harness.EtcdState.Settings
	dataDir    string
	clientURLs string // the value of listen-client-urls
	wal        lifecycle.WAL
	closePorts func()
	invocation string             // systemd invocation ID, or "" if started outside the unit
	settings   *etcdconfig.Config // nil if a comparison with the unit's files is not possible
}

// New returns a watcher that does nothing before Run. Until systemd answers, etcd counts as meant to run.
func New(config Config) *Watcher {
	w := &Watcher{History: lifecycle.NewHistory(), config: config, log: lifecycle.NewLog("the journal"), booted: make(chan struct{}), booting: true}
	w.History.Record(func(st *harness.EtcdState) { st.Manifest = true }, nil)
	return w
}

// Run watches until power ends, or until ctx has ended and no etcd is left.
func (w *Watcher) Run(ctx, power context.Context) {
	began := time.Now()
	if w.boot(ctx) != nil {
		return
	}
	close(w.booted)
	go follow(power, began, w.read)
	go w.accept(power)
	_ = wait.Until(power, processPoll, "the host shuts down", func(context.Context) (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.news.Swap(false) || time.Since(w.looked) > unitPoll || slices.ContainsFunc(w.running, (*process).exited) {
			_ = w.look(power)
		}
		for _, p := range w.running {
			p.wal.Identify()
		}
		w.History.Update(w.describeProcess, nil)
		return ctx.Err() != nil && len(w.running) == 0, ""
	})
}

// boot waits for systemd, and records the existing etcd data as the host's own, since it cannot have changed while the host was
// off.
func (w *Watcher) boot(ctx context.Context) error {
	select {
	case <-w.config.Ready:
	case <-ctx.Done():
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	err := wait.Until(ctx, wait.Often, "systemd responds", func(ctx context.Context) (bool, string) {
		return w.look(ctx) == nil, ""
	})
	if settings, err := w.unit.settings(); err == nil {
		w.data.Remember(settings.WALDir())
	}
	return err
}

// read adds an entry of the journal to etcd's log, if it is from the unit or about it.
func (w *Watcher) read(e entry) {
	if e.PID == "1" && (e.About == "" || e.About == w.config.Unit) {
		w.news.Store(true)
	}
	if e.From == w.config.Unit || e.About == w.config.Unit {
		w.log.Add([]byte(strings.TrimSuffix(string(e.Message), "\n") + "\n"))
	}
}

// accept answers shims and hooks.
func (w *Watcher) accept(ctx context.Context) {
	defer context.AfterFunc(ctx, func() { _ = w.config.Shims.Close() })()
	realhost.Serve(w.config.Shims, func(conn net.Conn) {
		var r shim.Report
		if json.NewDecoder(conn).Decode(&r) != nil {
			return
		}
		w.Settle(ctx)
		if len(r.Args) > 0 && lifecycle.IsServer(r.Args) {
			r.Args, r.Env = w.started(r)
		}
		_ = json.NewEncoder(conn).Encode(r) // a shim that was killed meanwhile is seen as an exit
	})
}

// started records the start of an etcd, and returns the arguments and the variables that it must use.
func (w *Watcher) started(r shim.Report) (args, env []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.Args[0] = cmp.Or(w.config.Program, r.Args[0])
	command := etcdconfig.Process{Args: r.Args, Env: r.Env, Dir: r.Dir, ReadFile: os.ReadFile}
	given, _ := etcdconfig.Read(command)
	p := &process{pid: r.PID, given: lifecycle.Settings(given)}
	text := fmt.Sprintf("pid %d", r.PID)
	atBoot := false
	var is harness.EtcdStart
	if w.unit.has(p.pid) {
		p.invocation = w.unit["InvocationID"]
		atBoot = w.booting
		if _, err := w.unit.settings(); err == nil {
			p.settings = given
		}
		is.Unasked = atBoot || w.unit.number("NRestarts") > w.restarts
		w.booting = false
		w.restarts = w.unit.number("NRestarts")
	} else {
		text += ", not by " + w.config.Unit
		is.ByHand = true
	}
	if given != nil {
		p.clientURLs = given.Get("listen-client-urls")
	}
	command.Args, command.Env, p.closePorts = w.config.Forward(command)
	if c, err := etcdconfig.Read(command); err == nil { // or else etcd will refuse to start
		p.dataDir = lifecycle.Resolve(c.Path("data-dir"))
		p.wal.Dir = lifecycle.Resolve(c.WALDir())
		if atBoot {
			w.data.Remember(p.wal.Dir) // boot may not have found the directory in the unit's files
		}
		is.Forced = c.Bool("force-new-cluster")
		is.Joins = c.Get("initial-cluster-state") == "existing"
		is = w.data.Origin(p.wal.Dir, is)
		if is.Data == harness.OtherData && slices.ContainsFunc(w.running, func(other *process) bool { return other.wal.Dir == p.wal.Dir }) {
			is.Data = harness.OwnData // the data differs only because another etcd is still writing to it
		}
	}
	w.running = append(w.running, p)
	w.publish(func(st *harness.EtcdState) { st.Starts++ }, &harness.HostEvent{Kind: harness.EtcdStarted, Text: text, Start: &is})
	return command.Args, command.Env
}

func (p *process) exited() bool {
	_, runs := child.StatOf(p.pid)
	return !runs
}

// look asks systemd for the unit, and records the exits and the state. It is called with mu held.
func (w *Watcher) look(ctx context.Context) error {
	w.looked = time.Now()
	w.stale.Store(false)
	exited := slices.DeleteFunc(slices.Clone(w.running), func(p *process) bool { return !p.exited() })
	u, err := showUnit(ctx, w.config.Unit)
	if down, _ := ShuttingDown(); err != nil && !down {
		return err
	}
	if err == nil {
		w.unit = u
		w.restarts = min(w.restarts, u.number("NRestarts")) // systemctl reset-failed resets the counter
	}
	for _, p := range exited {
		if u.number("MainPID") != p.pid { // or else systemd has not seen the exit yet
			w.recordExit(ctx, u, p)
		}
	}
	invocation := u["InvocationID"]
	ranEtcd := invocation == w.ended || slices.ContainsFunc(w.running, func(p *process) bool { return p.invocation == invocation })
	if invocation != "" && u["Result"] != "success" && u.number("MainPID") == 0 && !ranEtcd {
		w.recordExit(ctx, u, &process{invocation: invocation, closePorts: func() {}})
	}
	if u.idle() {
		w.booting = false
		w.restarts = u.number("NRestarts")
	}
	w.publish(nil, nil)
	return nil
}

// recordExit records the exit of an etcd, or the failure of a unit that has started none.
func (w *Watcher) recordExit(ctx context.Context, u unit, p *process) {
	p.closePorts()
	w.data.Exited(p.wal)
	exit := lifecycle.UnknownExit
	if p.invocation != "" {
		w.ended = p.invocation
		if p.invocation == u["InvocationID"] {
			exit = u.exit()
			exit.Asked = u.number("Job") != 0 && w.isStopping(ctx)
		}
		if timedOut := u["Result"] == "timeout"; !exit.Asked && (exit.Signal == "" || timedOut) {
			exit.Words = lastWords(ctx, p.invocation, timedOut)
		}
	}
	w.running = slices.DeleteFunc(w.running, func(other *process) bool { return other == p })
	w.publish(func(st *harness.EtcdState) {
		st.LastExit = &exit
		st.Exits++
	}, &harness.HostEvent{Kind: harness.EtcdExited, Exit: &exit, Text: exit.String()})
}

// isStopping reports whether somebody has asked systemd to stop or to restart the unit.
func (w *Watcher) isStopping(ctx context.Context) bool {
	job, _ := run(ctx, systemctl, "list-jobs", "--no-legend", "--", w.unit["Id"])
	return slices.ContainsFunc(strings.Fields(job), func(word string) bool { return word == "stop" || word == "restart" })
}

// publish records the state, unless nothing has changed. Either argument may be nil.
func (w *Watcher) publish(change func(*harness.EtcdState), event *harness.HostEvent) {
	meant := len(w.running) > 0 || !w.unit.idle()
	var kind harness.ProblemKind
	var problem, byHand string
	if meant {
		kind, problem = w.problem()
	}
	if at := slices.IndexFunc(w.running, func(p *process) bool { return p.invocation == "" }); at >= 0 {
		byHand = w.running[at].clientURLs
	}
	w.History.Update(func(st *harness.EtcdState) {
		st.Manifest = meant
		st.Problem = problem
		st.Unit = w.config.Unit + " is " + w.unit["ActiveState"]
		st.ProblemKind = kind
		st.ByHand = byHand
		w.describeProcess(st)
		if change != nil {
			change(st)
		}
	}, event)
}

// describeProcess describes the oldest etcd, because a later one on the same ports or data cannot run.
func (w *Watcher) describeProcess(st *harness.EtcdState) {
	st.PID = 0
	st.Paused = false
	if len(w.running) > 0 {
		p := w.running[0]
		stat, _ := child.StatOf(p.pid)
		st.PID = p.pid
		st.Paused = stat.Paused
		st.Settings = p.given
		st.DataDir = cmp.Or(p.dataDir, st.DataDir)
		st.WALDir = cmp.Or(p.wal.Dir, st.WALDir)
	}
}

// problem says why the etcd that runs would not run after a reboot, "" if it would.
func (w *Watcher) problem() (kind harness.ProblemKind, problem string) {
	name := "the unit " + w.config.Unit
	kind, problem = w.unit.problem()
	var volatile string
	for _, p := range w.running {
		if p.invocation == "" {
			return harness.ProblemByHand, fmt.Sprintf("etcd (pid %d) was not started by %s, so it does not come back after a crash or a reboot", p.pid, name)
		}
		if realhost.IsVolatile(p.dataDir) || realhost.IsVolatile(p.wal.Dir) {
			volatile = lifecycle.VolatileProblem(p.dataDir, p.wal.Dir)
		}
		if p.settings == nil || problem != "" {
			continue
		}
		if now, err := w.unit.settings(); err != nil {
			kind = harness.ProblemUnitDiffers
			problem = fmt.Sprintf("%s cannot start etcd again: %v", name, err)
		} else if how := lifecycle.Drift(p.settings, now); how != "" {
			kind = harness.ProblemUnitDiffers
			problem = name + " would start etcd " + how
		}
	}
	if volatile != "" {
		return harness.ProblemVolatile, lifecycle.JoinProblems(volatile, problem)
	}
	return kind, problem
}

// Knows reports whether a process has reported its start.
func (w *Watcher) Knows(pid int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.running, func(p *process) bool { return p.pid == pid })
}

// BeginWrite waits until systemd responds. Calling end marks the state as stale, so that the next Refresh queries the unit.
func (w *Watcher) BeginWrite(ctx context.Context) (end func(), err error) {
	select {
	case <-w.booted:
		return func() { w.stale.Store(true) }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// Refresh returns when the history shows what earlier requests did to the unit.
func (w *Watcher) Refresh(ctx context.Context) {
	w.mu.Lock() // waits for a query in progress
	stale := w.stale.Load()
	w.mu.Unlock()
	if stale {
		w.Settle(ctx)
	}
}

// lookAttempts is how many times Settle tries to query systemd, which drops connections during `systemctl daemon-reexec`.
const lookAttempts = 10

// Settle returns when the history shows the unit as it is now.
func (w *Watcher) Settle(ctx context.Context) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for range lookAttempts {
		if w.look(context.WithoutCancel(ctx)) == nil || wait.For(ctx, wait.Often) != nil {
			return
		}
	}
}

// StartEtcd starts the unit, also if it has reached its start limit, and does not wait for etcd.
func (w *Watcher) StartEtcd(ctx context.Context) error { return Start(ctx, w.config.Unit) }

// StopEtcd stops the unit and any etcd outside it, and waits until they have ended.
func (w *Watcher) StopEtcd(ctx context.Context) error {
	if err := Stop(ctx, w.config.Unit); err != nil {
		return err
	}
	return wait.Until(ctx, processPoll, "etcd has exited", func(ctx context.Context) (bool, string) {
		return w.Signal(ctx, syscall.SIGTERM) != nil, "etcd is running outside " + w.config.Unit
	})
}

// Signal sends etcd a signal. After SIGSTOP and SIGCONT it waits until the signal has taken effect.
func (w *Watcher) Signal(ctx context.Context, sig syscall.Signal) error {
	return w.History.Signal(ctx, sig)
}

// StreamLog writes the journal of the unit, until ctx ends or a write fails.
func (w *Watcher) StreamLog(ctx context.Context, to io.Writer) { w.log.Stream(ctx, to) }
