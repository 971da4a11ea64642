//go:build linux

package kubelet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// In a system container, the simulated kubelet starts and stops Pods only while both of these systemd units are running.
const (
	kubeletUnit    = "kubelet"
	containerdUnit = "containerd"
)

var units = []string{kubeletUnit, containerdUnit}

// Node configures the kubelet in a system container. The simulated kubelet and containerd units are stubs that only call
// RunUnit.
type Node struct {
	Program  string // the etcd binary to run instead of the one in the Pod's command
	WantsDir string // directory with a link for each enabled unit
	Hold     bool   // keep etcd stopped at boot, as after StopEtcd
	// Settings are those that the node was given. The kubelet applies none, and reports a start with others.
	Settings Settings
}

// node is the kubelet's additional state in a system container. Only Run's goroutine may use it.
type node struct {
	units   map[string]net.Conn // the running units; a line that is written to one goes to its journal
	started []string            // the units that have run since the boot
	held    bool                // etcd stays stopped until its manifest is touched, a unit is restarted or data is restored
	heldAt  stamp               // the manifest's stamp when held was set
	awaited []string            // the files with settings that were missing when the kubelet started
	restore restore
}

// off reports whether the kubelet is inactive because one of its units is stopped.
func (k *Kubelet) off() bool {
	return k.config.Node != nil && len(k.node.units) < len(units)
}

// journal writes a line to the journal of kubelet.service.
func (k *Kubelet) journal(format string, args ...any) {
	if unit := k.node.units[kubeletUnit]; unit != nil {
		_ = unit.SetWriteDeadline(time.Now().Add(manifestPoll)) // a paused unit must not block the agent
		_, _ = fmt.Fprintf(unit, format+"\n", args...)
	}
}

// journalManifests logs the valid and the invalid manifests to the journal.
func (k *Kubelet) journalManifests() {
	k.journal("Static Pods in %s: %q", k.config.ManifestDir, k.declared.valid)
	for _, text := range k.declared.errors {
		k.journal("Could not process manifest file %s/%s", k.config.ManifestDir, text)
	}
}

// unitStarted handles the start of a unit. Like a real kubelet, a restarted kubelet forgets its back-off and the previous Pod.
func (k *Kubelet) unitStarted(request Request, unit net.Conn) {
	name := request.Unit
	k.node.units[name] = unit
	// At the first boot the drill may be removing the files, to make an empty replacement.
	if name == kubeletUnit && (!k.config.Node.Hold || slices.Contains(k.node.started, name)) {
		k.checkSettings(request.Variables)
	}
	if !slices.Contains(k.node.started, name) {
		k.node.started = append(k.node.started, name)
	} else if name == kubeletUnit || k.node.held { // somebody has restarted it
		k.node.held = false
		k.unasked = false
	}
	if name == kubeletUnit {
		k.wanted = k.declared.pod
		k.failures = 0
		k.forgetBackOff()
		k.journalManifests()
	}
	k.reconcile()
}

// watchNode lets a held Pod start once its manifest is touched or its data is restored. It also identifies the running etcd's
// write-ahead log, checks that it runs with the kubelet's settings, and publishes the state of the units.
func (k *Kubelet) watchNode() {
	if k.config.Node == nil {
		return
	}
	if !k.node.held {
		k.node.restore = restore{}
	} else if k.pending == nil && (k.manifestStamp() != k.node.heldAt || k.restored()) {
		k.node.held = false
		k.unasked = false
		k.reconcile()
	}
	if k.running != nil {
		k.running.wal.Identify()
		k.checkAwaitedSettings()
	}
	k.publish(nil)
}

// restored reports whether the held Pod's data has been restored, in which case a real kubelet would start etcd.
func (k *Kubelet) restored() bool {
	if k.wanted == nil || k.running != nil {
		return false
	}
	return k.node.restore.isDone(*k.wanted) && !k.off() && k.read.same() // the manifest may have just been moved
}

// manifestStamp returns the stamp of etcd's manifest when it was last read.
func (k *Kubelet) manifestStamp() stamp {
	return k.read.ofFile(k.config.ManifestDir, k.declared.file)
}

// StopEtcd stops etcd and keeps it from restarting (see node.held). The manifest stays in place.
func (k *Kubelet) StopEtcd(ctx context.Context) error {
	k.sync(ctx, false)
	err := k.call(ctx, func() error {
		k.node.held = k.wanted != nil
		k.node.heldAt = k.manifestStamp()
		k.publish(nil)
		k.stop(k.config.Grace)
		k.reconcile()
		return nil
	})
	k.Settle(ctx)
	return errors.Join(err, context.Cause(ctx))
}

// StartEtcd undoes StopEtcd. If the kubelet's units are stopped, it still starts etcd once, and the stopped units continue to
// be reported as a problem.
func (k *Kubelet) StartEtcd(ctx context.Context) error {
	k.Settle(ctx)
	return k.call(ctx, func() error {
		if k.wanted == nil {
			return fmt.Errorf("%s has no valid etcd manifest: %q", k.config.ManifestDir, k.declared.errors)
		}
		k.node.held = false
		k.unasked = false
		k.failures = 0
		k.forgetBackOff()
		if k.running == nil {
			k.start()
		}
		k.publish(nil)
		return nil
	})
}

// publish records an event, and changes of the manifests' and the units' state.
func (k *Kubelet) publish(event *harness.HostEvent) {
	is := situation{node: k.config.Node, declared: k.declared, held: k.node.held, etcdRuns: k.running != nil}
	is.unitRuns = func(name string) bool { return k.node.units[name] != nil }
	k.History.Update(is.describe, event)
}
