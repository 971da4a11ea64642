//go:build linux

package kubelet

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// manifestPoll is the interval for checking the manifests, and settlePoll the delay before a changed manifest is read again.
// Polling file metadata is cheap, and unlike inotify it notices a directory that is moved away and back.
const (
	manifestPoll = 100 * time.Millisecond
	settlePoll   = 20 * time.Millisecond
)

// Config configures a Kubelet. All fields but Node are required; agent.ServeOptions describes the durations.
type Config struct {
	Grace, Listing       time.Duration
	BackOff              BackOff
	ManifestDir, LogPath string
	Node                 *Node // nil if the host has no systemd; the kubelet is then always active
	Parent               child.Parent
	Ready                <-chan struct{} // etcd does not start before it is closed
	Forward              lifecycle.Forward
}

// BackOff configures the restart delays: see agent.BackOff.
type BackOff struct{ First, Most, Reset time.Duration }

// delay returns the restart delay after n consecutive failures. n must be at least 2.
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

// Kubelet is a simulated kubelet that runs one host's etcd. Only Run's goroutine may use tick and the fields after it.
type Kubelet struct {
	History *lifecycle.History

	config  Config
	log     *lifecycle.Log
	writers atomic.Int64 // requests that may be writing a manifest
	syncs   chan syncRequest
	calls   chan func()   // functions to call in Run's goroutine
	booted  chan struct{} // closed when the manifests were read for the first time
	stopped chan struct{} // closed when Run has returned

	tick     *time.Timer    // fires when the manifests are due for a check
	read     stamps         // file metadata from the last read of the manifests
	applied  []manifestFile // the manifests that are in force
	pending  []manifestFile // changed manifests that must be read once more; nil: none
	waiting  []syncRequest  // requests to complete once no manifests are pending
	declared declared       // the Pods in the applied manifests
	wanted   *staticpod.Pod // nil: etcd must not run
	listing  *time.Timer    // stops etcd some time after its manifest has become invalid

	running  *etcdProcess
	exits    chan exit
	stopping bool // the running process was sent SIGTERM
	grace    *time.Timer
	booting  bool
	data     lifecycle.Data

	node      node
	sandboxes []*Sandbox

	unreported []manifestFile         // manifests that reportUnimitated has yet to check
	reported   []harness.ManifestPart // unsupported manifest features reported since boot

	failures   int         // consecutive unexpected exits
	unasked    bool        // the next start is a restart or follows a boot
	backOff    *time.Timer // runs while backingOff
	backingOff bool
}

// syncRequest asks for the manifests to be read now.
type syncRequest struct {
	settled bool          // no request is writing the manifests
	done    chan struct{} // closed when the manifests are applied
}

// New returns a kubelet that does nothing before Run.
func New(config Config) *Kubelet {
	k := &Kubelet{
		History: lifecycle.NewHistory(), config: config, log: lifecycle.NewLog(config.LogPath),
		syncs: make(chan syncRequest), calls: make(chan func()), exits: make(chan exit), booted: make(chan struct{}), stopped: make(chan struct{}),
		node: node{units: map[string]net.Conn{}},
		tick: stoppedTimer(), grace: stoppedTimer(), backOff: stoppedTimer(), listing: stoppedTimer(),
	}
	if config.Node != nil && !config.Node.Hold { // until the manifests are read, assume that etcd should run
		k.History.Record(func(st *harness.EtcdState) { st.Manifest = true }, nil)
	}
	return k
}

func stoppedTimer() *time.Timer {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return t
}

// Run runs etcd until ctx ends, and then stops it as if its manifest were removed. If power ends, it kills etcd.
func (k *Kubelet) Run(ctx, power context.Context) {
	defer close(k.stopped)
	defer k.log.Close()
	children := make(chan os.Signal, 1)
	signal.Notify(children, syscall.SIGCHLD)
	defer signal.Stop(children)

	select {
	case <-k.config.Ready:
		k.boot()
	case <-ctx.Done():
	case <-power.Done():
	}
	close(k.booted)
	live := ctx.Done()
	powered := power.Done()
	ticks := k.tick.C
	for {
		select {
		case <-ticks:
			k.readManifests(false)
		case l := <-k.syncs:
			k.waiting = append(k.waiting, l)
			if ticks != nil {
				k.readManifests(l.settled)
			}
		case do := <-k.calls:
			do()
		case <-children:
			k.observePause()
		case end := <-k.exits:
			k.onExit(end)
		case <-k.backOff.C:
			k.backingOff = false
			k.reconcile()
		case <-k.listing.C:
			k.wanted = nil
			k.reconcile()
		case <-k.grace.C:
			if k.running != nil {
				k.running.Kill()
			}
		case <-live:
			live = nil
			ticks = nil
			k.wanted = nil
			k.stop(k.config.Grace)
		case <-powered:
			powered = nil
			live = nil
			ticks = nil
			k.wanted = nil
			if k.running != nil {
				k.running.Kill()
			}
		}
		k.watchNode()
		if k.pending == nil || ticks == nil {
			for _, l := range k.waiting {
				close(l.done)
			}
			k.waiting = nil
		}
		if ticks == nil && k.running == nil {
			return
		}
	}
}

// etcdManifest is the usual name of etcd's manifest.
var etcdManifest = path.Base(harness.ManifestPath)

// boot reads the manifests after power-on. It records the existing etcd data as the host's own, since the data cannot have
// changed while the host was off.
func (k *Kubelet) boot() {
	dir := harness.DataDir + "/member/wal"
	if found := declaredBy(manifestFiles(k.config.ManifestDir)).pod; found != nil {
		if _, own := dirsOf(*found); own != "" {
			dir = own
		}
	}
	k.data.Remember(dir)
	k.booting = true
	k.readManifests(true)
	k.booting = false
	if k.config.Node != nil && k.config.Node.Hold {
		k.node.held = k.wanted != nil
		k.node.heldAt = k.manifestStamp()
	}
	k.watchNode()
}

// readManifests reads and applies the manifests. Unless settled is true, a change is applied only after two reads return the
// same content: during `cat > etcd.yaml`, a partly written manifest can be valid but lack flags.
func (k *Kubelet) readManifests(settled bool) {
	defer func() {
		if k.pending != nil {
			k.tick.Reset(settlePoll)
		} else {
			k.tick.Reset(manifestPoll)
		}
	}()
	if !settled && k.pending == nil && k.read.same() {
		return
	}
	k.read = stampsOf(k.config.ManifestDir)
	files := manifestFiles(k.config.ManifestDir)
	switch {
	case sameFiles(files, k.applied):
		k.pending = nil
		return
	case len(files) > 0 && !settled && (k.pending == nil || !sameFiles(files, k.pending)):
		k.pending = files
		return
	}
	k.pending = nil
	k.applied = files
	k.unreported = files
	k.apply(declaredBy(files))
	k.reconcile()
}

func sameFiles(a, b []manifestFile) bool {
	return slices.EqualFunc(a, b, func(a, b manifestFile) bool {
		return a.name == b.name && bytes.Equal(a.text, b.text) && fmt.Sprint(a.err) == fmt.Sprint(b.err)
	})
}

// apply updates k.wanted from the manifests. If etcd's manifest has become invalid, etcd keeps running until a real kubelet
// would reread the directory.
func (k *Kubelet) apply(now declared) {
	k.listing.Stop()
	k.declared = now
	k.journalManifests()
	switch {
	case now.pod != nil && (k.wanted == nil || k.wanted.Identity != now.pod.Identity):
		k.wanted = now.pod
		k.failures = 0
		k.unasked = k.booting
		k.forgetBackOff()
	case now.pod == nil && now.invalid && k.wanted != nil:
		k.listing.Reset(k.config.Listing)
	case now.pod == nil:
		k.wanted = nil
	}
	var event *harness.HostEvent
	if now.problem != "" {
		event = &harness.HostEvent{Kind: harness.ManifestBad, Text: k.config.ManifestDir + "/" + now.problem}
		if now.unknown {
			event.Kind = harness.EtcdUnobserved
		}
	}
	k.publish(event)
}

// reconcile starts or stops etcd if the running pod is not the wanted one.
func (k *Kubelet) reconcile() {
	if k.off() {
		return
	}
	k.reportUnimitated()
	pods := slices.Clip(k.declared.others)
	wanted := k.wanted != nil && !k.node.held
	if wanted {
		pods = append(pods, *k.wanted)
	}
	k.syncSandboxes(pods)
	switch {
	case !wanted && k.running == nil:
		k.forgetBackOff()
	case k.running != nil && (!wanted || k.wanted.Identity != k.running.pod.Identity):
		if !k.stopping {
			k.stop(k.config.Grace)
		}
	case k.running == nil && !k.backingOff:
		k.start()
	}
}

// stop sends a running etcd SIGTERM, and SIGKILL after the grace period. If grace is 0 it sends only SIGKILL, as containerd
// does.
func (k *Kubelet) stop(grace time.Duration) {
	if k.running == nil {
		return
	}
	if grace > 0 && !k.stopping {
		_ = k.running.Signal(syscall.SIGTERM) // it fails only if etcd has just exited
	}
	k.stopping = true
	k.grace.Reset(grace)
}

// delayStart schedules the next start after n consecutive failures. n must be at least 2.
func (k *Kubelet) delayStart(why string, n int) {
	delay := k.config.BackOff.delay(n)
	k.backingOff = true
	k.backOff.Reset(delay)
	k.journal("Error syncing pod: CrashLoopBackOff: back-off %v restarting failed container=etcd: %s", delay, why)
	k.History.Record(nil, &harness.HostEvent{Kind: harness.EtcdBackOff, Text: fmt.Sprintf("%s; the next start is in %v", why, delay)})
}

func (k *Kubelet) forgetBackOff() {
	k.backingOff = false
	k.backOff.Stop()
}

func (k *Kubelet) observePause() {
	if k.running == nil {
		return
	}
	if paused, ok := k.running.PauseChanged(); ok {
		k.History.Record(func(st *harness.EtcdState) { st.Paused = paused }, nil)
	}
}
