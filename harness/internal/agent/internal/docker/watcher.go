//go:build linux

package docker

import (
	"context"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/systemd"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// processPoll is the polling interval for etcd's process, and hostPoll for units, containers and configuration files.
const (
	processPoll = 50 * time.Millisecond
	hostPoll    = time.Second
)

// Config configures a Watcher. All fields but Unit are required.
type Config struct {
	Container   *layout.Container
	Unit        string          // the systemd unit that starts the container
	Shims, Runc net.Listener    // at shim.Socket and runc.Socket
	Ready       <-chan struct{} // etcd does not start before it is closed
	// ForwardIn is a lifecycle.Forward for a process with this root directory.
	ForwardIn func(root string, p etcdconfig.Process) (args, env []string, closePorts func())
}

// Watcher records the starts, exits and state of the etcd processes on a Docker host.
type Watcher struct {
	History *lifecycle.History

	config Config
	log    *lifecycle.Log
	booted chan struct{} // closed when systemd has answered
	stale  atomic.Bool   // a request or a container may have changed the situation since the last look

	mu sync.Mutex
	situation
	looked   time.Time
	data     lifecycle.Data
	booting  bool // the boot may yet start etcd
	restarts int  // the unit's restart count at etcd's last start, or when the unit was last idle
}

// New returns a watcher that does nothing before Run. Until systemd answers, etcd counts as meant to run.
func New(config Config) *Watcher {
	w := &Watcher{History: lifecycle.NewHistory(), config: config, log: lifecycle.NewLog("docker logs"), booted: make(chan struct{}), booting: true}
	w.declared = config.Container
	w.History.Record(func(st *harness.EtcdState) { st.Manifest = true }, nil)
	return w
}

// Run watches until power ends, or until ctx has ended and no etcd is left.
func (w *Watcher) Run(ctx, power context.Context) {
	if w.boot(ctx) != nil {
		return
	}
	close(w.booted)
	go realhost.Serve(w.config.Shims, func(conn net.Conn) { w.answerShim(power, conn) })
	go realhost.Serve(w.config.Runc, w.answerRunc)
	_ = wait.Until(power, processPoll, "the host shuts down", func(context.Context) (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if time.Since(w.looked) > hostPoll {
			_ = w.look(power) // systemd does not answer while it shuts down
		}
		w.publish()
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
	if w.files.err == nil {
		w.data.Remember(w.files.walDir)
	}
	return err
}

// look refreshes w.situation from the host. The caller holds mu.
func (w *Watcher) look(ctx context.Context) error {
	w.looked = time.Now()
	w.stale.Store(false)
	dockerd, err := systemd.Show(ctx, layout.DockerUnit)
	var unit systemd.UnitState
	if err == nil && w.config.Unit != "" {
		unit, err = systemd.Show(ctx, w.config.Unit)
	}
	if err != nil {
		return err
	}
	w.dockerd = dockerd
	w.unit = unit
	w.containers = readContainers()
	w.files = w.readFiles()
	if w.files.err == nil {
		w.understood = w.looked
	}
	if !w.isMeantToRun() {
		w.booting = false
		w.restarts = unit.Restarts
	}
	return nil
}

func (w *Watcher) readFiles() files {
	hostname, _ := os.Hostname()
	_, pod, err := layout.ContainerFiles("/", hostname, w.config.Unit, w.declared)
	if err != nil {
		return files{err: err}
	}
	settings, err := pod.Config(os.ReadFile)
	if err != nil {
		return files{err: err}
	}
	data, _ := pod.OnHost(settings.Path("data-dir"))
	wal, _ := pod.OnHost(settings.WALDir())
	f := files{name: pod.Name, restartPolicy: pod.RestartPolicy, settings: settings, dataDir: lifecycle.Resolve(data), walDir: wal}
	if w.declared.Launch != nil {
		f.inputs = layout.ContainerInputs("/", hostname, w.config.Unit, w.declared)
	}
	return f
}

// noteExits reads the data of each etcd that has just exited. It is called with mu held.
func (w *Watcher) noteExits() {
	for _, p := range w.running {
		if _, runs := child.StatOf(p.pid); runs {
			p.wal.Identify()
		} else if !p.gone {
			p.gone = true
			p.closePorts()
			w.data.Exited(p.wal)
			time.AfterFunc(statusTimeout, p.stopFollowing)
		}
	}
}

// publish records the exits that dockerd has reported, and the state. It is called with mu held.
func (w *Watcher) publish() {
	w.noteExits()
	for _, p := range slices.Clone(w.running) {
		if p.gone && len(p.exit) > 0 {
			w.recordExit(p, <-p.exit)
		}
	}
	w.History.Update(w.describe, nil)
}

func (w *Watcher) recordExit(p *process, exit harness.EtcdExit) {
	exit.Asked = p.signalled
	if exit.Asked || exit.Signal != "" {
		exit.Words = ""
	}
	w.running = slices.DeleteFunc(w.running, func(other *process) bool { return other == p })
	w.containers = readContainers()
	w.stale.Store(true)
	w.History.Record(func(st *harness.EtcdState) {
		w.describe(st)
		st.LastExit = &exit
		st.Exits++
	}, &harness.HostEvent{Kind: harness.EtcdExited, Exit: &exit, Text: exit.String()})
}

// Knows reports whether a process has reported its start.
func (w *Watcher) Knows(pid int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.running, func(p *process) bool { return p.pid == pid })
}

// BeginWrite waits until systemd responds. Calling end marks the state as stale, so that the next Refresh rereads it.
func (w *Watcher) BeginWrite(ctx context.Context) (end func(), err error) {
	select {
	case <-w.booted:
		return func() { w.stale.Store(true) }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// Refresh returns when the history shows what earlier requests did to the container.
func (w *Watcher) Refresh(ctx context.Context) {
	w.mu.Lock()                                    // waits for a refresh in progress
	stale := w.stale.Load() || len(w.running) == 0 // a runbook may have just started the container
	w.mu.Unlock()
	if stale {
		w.Settle(ctx)
	}
}

// Settle returns when the history shows the host as it is now.
func (w *Watcher) Settle(ctx context.Context) {
	_ = wait.Until(ctx, wait.Often, "dockerd has reported each exit", func(context.Context) (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.publish()
		return !slices.ContainsFunc(w.running, func(p *process) bool { return p.gone }), ""
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	_ = w.look(ctx) // the next poll tries again
	w.publish()
}

// Signal sends etcd a signal. After SIGSTOP and SIGCONT it waits until the signal has taken effect.
func (w *Watcher) Signal(ctx context.Context, sig syscall.Signal) error {
	return w.History.Signal(ctx, sig)
}

// StreamLog writes the output of etcd's containers, until ctx ends or a write fails.
func (w *Watcher) StreamLog(ctx context.Context, to io.Writer) { w.log.Stream(ctx, to) }
