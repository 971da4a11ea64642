//go:build linux

package kubelet

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Watcher records the starts and exits of etcd under a real kubelet, based on reports from package runc.
type Watcher struct {
	History *lifecycle.History

	config  Config
	reports net.Listener
	log     *lifecycle.Log
	booted  chan struct{} // closed when the manifests and the data were read

	mu          sync.Mutex
	read        stamps
	declared    declared
	changed     time.Time         // when etcd's Pod last changed in the manifests
	invocations map[string]string // systemd invocation ID by unit; "" if stopped
	images      map[string]bool   // whether each etcd image seen so far is present on the node
	hold        *hold             // nil: etcd may start
	asked       bool              // the next start is neither a restart nor follows a boot
	data        lifecycle.Data
	running     []*container // the oldest first
}

// hold keeps etcd from starting until its manifest is touched, a unit is restarted or data is restored.
type hold struct {
	manifest    stamp
	invocations map[string]string // each unit's first invocation ID during the hold
	restore     restore
}

// NewWatcher returns a watcher that does nothing before Run. reports listens at runc.Socket.
func NewWatcher(config Config, reports net.Listener) *Watcher {
	w := &Watcher{History: lifecycle.NewHistory(), config: config, reports: reports, log: lifecycle.NewLog("/var/log/pods"), booted: make(chan struct{})}
	w.History.Record(func(st *harness.EtcdState) { st.Manifest = !config.Node.Hold }, nil)
	return w
}

// Run watches until power ends, or until ctx has ended and no etcd is left.
func (w *Watcher) Run(ctx, power context.Context) {
	select {
	case <-w.config.Ready:
	case <-ctx.Done():
	}
	w.boot()
	go realhost.Serve(w.reports, func(conn net.Conn) { w.answer(power, conn) })
	_ = wait.Until(power, manifestPoll, "the host shuts down", func(context.Context) (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		for _, c := range w.running {
			c.signalled = c.signalled || ctx.Err() != nil
		}
		w.look()
		return ctx.Err() != nil && len(w.running) == 0, ""
	})
}

// boot reads the manifests, and records the existing etcd data as the host's own, since it cannot have changed while the host
// was off.
func (w *Watcher) boot() {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer close(w.booted)
	w.readManifests()
	w.asked = false
	if pod := w.declared.pod; pod != nil {
		_, wal := dirsOf(*pod)
		w.data.Remember(wal)
	}
	if w.config.Node.Hold {
		w.beginHold()
	}
}

// look records the state of the manifests, the units and the processes. It is called with mu held.
func (w *Watcher) look() {
	w.readManifests()
	w.invocations = map[string]string{}
	for _, name := range units {
		// The link exists while the unit runs (unit_export_invocation_id in systemd's src/core/unit.c).
		w.invocations[name], _ = os.Readlink("/run/systemd/units/invocation:" + name + ".service")
	}
	for _, c := range slices.Clone(w.running) {
		if c.runs() {
			c.wal.Identify()
		} else {
			w.recordExit(c)
		}
	}
	if w.hold != nil && w.isReleased() {
		w.hold = nil
		w.asked = true
	}
	if w.hold == nil && w.declared.pod != nil {
		_ = os.Remove(realhost.DormantPath) // only a new node has it
	}
	w.History.Update(w.describe, nil)
}

func (w *Watcher) readManifests() {
	if w.read.same() {
		return
	}
	w.read = stampsOf(w.config.ManifestDir)
	was := w.podIdentity()
	w.declared = declaredBy(manifestFiles(w.config.ManifestDir))
	if w.podIdentity() != was {
		w.changed = time.Now()
		w.asked = true
	}
	if pod := w.declared.pod; pod != nil {
		w.checkImage(pod.Images[pod.Container])
	}
}

// checkImage records an event if the node lacks an image. A drill cannot pull images, so it cannot determine how that etcd
// would behave.
func (w *Watcher) checkImage(name string) {
	if len(w.images) == 0 {
		w.images = map[string]bool{name: true} // the drill preloads the initial image
	}
	if _, known := w.images[name]; known {
		return
	}
	said, _ := exec.Command(crictl, "inspecti", "--quiet", "--", name).CombinedOutput() // it also fails while containerd is stopped
	w.images[name] = !bytes.Contains(said, []byte("no such image"))
	if !w.images[name] {
		w.History.Record(nil, &harness.HostEvent{Kind: harness.EtcdUnobserved, Text: "a drill has no registry, and the node lacks the image " + name})
	}
}

// podIdentity returns the identity of etcd's Pod. It is empty if no valid manifest runs etcd.
func (w *Watcher) podIdentity() string {
	if w.declared.pod == nil {
		return ""
	}
	return w.declared.pod.Identity
}

func (w *Watcher) beginHold() {
	w.hold = &hold{manifest: w.read.ofFile(w.config.ManifestDir, w.declared.file), invocations: map[string]string{}}
}

func (w *Watcher) isReleased() bool {
	for name, now := range w.invocations {
		first := cmp.Or(w.hold.invocations[name], now)
		w.hold.invocations[name] = first
		if now != "" && now != first {
			return true
		}
	}
	if w.declared.pod == nil || w.read.ofFile(w.config.ManifestDir, w.declared.file) != w.hold.manifest {
		return true
	}
	return len(w.running) == 0 && w.hold.restore.isDone(*w.declared.pod)
}

// replaceTimeout is how long a kubelet may take to stop a Pod whose manifest has changed. It covers the fileCheckFrequency of
// 20 s and the grace period of 30 s. If the Pod runs longer, the kubelet did not regard the edit as a change.
const replaceTimeout = time.Minute

// describe fills in st from the oldest etcd process, because a later one with the same ports or data directory cannot run.
func (w *Watcher) describe(st *harness.EtcdState) {
	is := situation{node: w.config.Node, declared: w.declared, held: w.hold != nil, etcdRuns: len(w.running) > 0}
	is.unitRuns = func(name string) bool { return w.invocations[name] != "" }
	if pod := w.declared.pod; pod != nil && !w.images[pod.Images[pod.Container]] {
		is.declared.pod = nil // the image is missing, so the drill must not wait for this etcd
	}
	is.describe(st)
	st.PID = 0
	st.Paused = false
	st.Outdated = false
	if len(w.running) > 0 {
		c := w.running[0]
		stat, _ := child.StatOf(c.pid)
		st.PID = c.pid
		st.Paused = stat.Paused
		st.Settings = c.settings
		st.DataDir = c.dataDir
		st.WALDir = c.wal.Dir
		st.Outdated = c.signalled || (c.pod != w.podIdentity() && time.Since(w.changed) < replaceTimeout)
	}
}

// Knows reports whether a process has reported its start, or is the etcd of another Pod.
func (w *Watcher) Knows(pid int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.running, func(c *container) bool { return c.pid == pid }) || w.isOfOtherPod(pid)
}

// BeginWrite waits for the boot. end returns when the history shows the manifests, but does not wait for the kubelet.
func (w *Watcher) BeginWrite(ctx context.Context) (end func(), err error) {
	select {
	case <-w.booted:
		return func() { w.Settle(ctx) }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// Settle returns when the history shows the node as it is now.
func (w *Watcher) Settle(context.Context) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.look()
}

// StartEtcd lets the kubelet start etcd.
func (w *Watcher) StartEtcd(context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.asked = w.asked || w.hold != nil
	w.hold = nil
	w.look()
	if w.declared.pod == nil {
		return fmt.Errorf("%s has no valid etcd manifest: %q", w.config.ManifestDir, w.declared.errors)
	}
	return nil
}

// gracePeriod is a Pod's default termination grace period. etcd spends 7 s per client URL draining the API server's watches.
const gracePeriod = 30 * time.Second

// StopEtcd holds etcd's Pod, and waits until etcd has ended. The manifest stays in place.
func (w *Watcher) StopEtcd(ctx context.Context) error {
	w.mu.Lock()
	w.readManifests()
	w.beginHold()
	w.mu.Unlock()
	began := time.Now()
	return wait.Until(ctx, wait.Often, "etcd has exited", func(context.Context) (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.look()
		for _, c := range w.running { // a signal fails only if etcd has just ended
			if !c.signalled {
				c.signalled = true
				_ = syscall.Kill(c.pid, syscall.SIGTERM)
			} else if time.Since(began) > gracePeriod {
				_ = syscall.Kill(c.pid, syscall.SIGKILL)
			}
		}
		return len(w.running) == 0, "etcd is running"
	})
}

// Signal sends etcd a signal. After SIGSTOP and SIGCONT it waits until the signal has taken effect.
func (w *Watcher) Signal(ctx context.Context, sig syscall.Signal) error {
	return w.History.Signal(ctx, sig)
}

// StreamLog writes etcd's log, until ctx ends or a write fails.
func (w *Watcher) StreamLog(ctx context.Context, to io.Writer) { w.log.Stream(ctx, to) }
