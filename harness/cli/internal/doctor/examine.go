package doctor

import (
	"context"
	"os"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
)

// Options are the settings that drills would have.
type Options struct {
	Hosts          runtimes.Options
	KubernetesBin  string
	Release        download.Release // set by --kubernetes-version
	ContactCluster bool             // whether to contact the cluster of --runtime kubernetes
	Plan           string           // the file of a plan whose drills need system containers, or ""
}

// Examine checks every kind of drill. Faults and Kubernetes are checked for the runtime that a drill would choose.
func Examine(ctx context.Context, o Options) Result {
	var why string
	o.Hosts.Runtime, why = o.Hosts.Choose(ctx)
	processes := o.checkProcesses()
	pods := o.checkPods(ctx)
	containers, realHosts := o.checkEngine(ctx)
	chosen := map[string]Finding{"process": processes, "container": containers, "kubernetes": pods}[o.Hosts.Runtime]
	controlPlane, apiServer := o.checkKubernetes(ctx)
	nodePrograms := controlPlane // nodes need the control plane's binaries too, so reuse that error
	if controlPlane.State != Blocked {
		_, nodePrograms = o.checkPrograms(ctx, programs.FindForNodes, programs.OfNodes())
	}
	state := chosen.State
	blockedPlan := ""
	if o.Plan != "" && realHosts.State == Blocked {
		state = Blocked
		blockedPlan = o.Plan
	}
	return Result{Runtime: o.Hosts.Runtime, Reason: why, State: state, BlockedPlan: blockedPlan, Kinds: []Kind{
		{"processes", "hosts as processes", processes},
		{"containers", "hosts as containers", containers},
		{"real-hosts", "system containers (--cluster)", realHosts},
		{"pods", "hosts as pods", pods},
		{"network-faults", "network faults", o.checkFaults(ctx, harness.Faultable{Network: true}, "this runtime supports them").on(chosen)},
		{"disk-faults", "disk faults", o.checkFaults(ctx, harness.Faultable{Disk: true}, "this machine has the FUSE device").on(chosen)},
		{"run-kubernetes", "run --kubernetes", controlPlane.on(chosen)},
		{"rehearse-kubernetes", "rehearse --kubernetes", apiServer.on(chosen)},
		{"real-nodes", "Kubernetes nodes (--cluster --kubernetes)", checkRealNodes(realHosts, nodePrograms, os.DirFS("/"))},
	}}
}
