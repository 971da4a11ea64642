package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes"
	"github.com/etcd-firedrill/firedrill/harness/trial"
)

const (
	kubernetesStarts  = 3 * time.Minute // the control plane serves, and every workload has its pods
	kubernetesChanges = time.Minute     // objects are changed, and the pods are as asked for
	kubernetesSteps   = time.Minute     // more for a procedure, whose steps restart the control plane and wait for it
	kubernetesStall   = 2 * time.Second // a longer stall of this machine may cost a leader its lease
)

// startKubernetes starts a control plane on the cluster.
func (d *drill) startKubernetes(ctx context.Context) error {
	ca, cert, key, err := d.site.Certificates.OperatorFiles()
	if err != nil {
		return err
	}
	say := func(format string, args ...any) { d.recorder.Say(harness.KubernetesEvent, "", format, args...) }
	d.kubernetes, err = d.site.Provider.ControlPlane().StartKubernetes(ctx, kubernetes.Config{
		Programs: d.opts.KubernetesBin, ControllerManagerArgs: d.opts.ControllerManagerArgs, Dir: d.recorder.Dir,
		Endpoints: site.Endpoints(d.site.Hosts.Targets()), CA: ca, Cert: cert, Key: key, TLS: d.site.Certificates.TLS,
		Now: d.recorder.Now, Say: say, Broke: func(err error) { d.recorder.Broke("", err) },
	})
	return err
}

// changeObjects changes Kubernetes' objects between the last backup and the strike.
func (d *drill) changeObjects(ctx context.Context) error {
	if d.kubernetes == nil {
		return nil
	}
	return wait.Within(ctx, d.site.Limit(kubernetesChanges), d.kubernetes.Change)
}

// recordKubernetes waits until the control plane has settled, records it, and stops it.
func (d *drill) recordKubernetes(ctx context.Context) error {
	if d.kubernetes == nil {
		return nil
	}
	if d.recorder.Marked(harness.Struck) {
		d.recorder.SetKubernetes(d.awaitKubernetes(ctx))
	}
	return d.closeKubernetes()
}

// awaitKubernetes returns the record of the control plane when that has settled. If the wait is needless, the record is
// marked as incomplete, so that an informer that is only late violates nothing.
func (d *drill) awaitKubernetes(ctx context.Context) *harness.KubernetesRecord {
	if d.allStuck(ctx) {
		return d.kubernetes.Record(ctx)
	}
	why := d.needlessNodes(ctx)
	if why == "" {
		d.settleKubernetes(ctx)
		return d.kubernetes.Record(ctx)
	}
	why = "the drill did not wait for Kubernetes, because " + why
	d.recorder.Say(harness.KubernetesEvent, "", "%s", why)
	d.recorder.AddNodes(harness.NodesView{Unsettled: why})
	record := d.kubernetes.Record(ctx)
	record.Error = why
	return record
}

// awaitKubelets lets the last steps of a completed recovery take effect.
func (d *drill) awaitKubelets(ctx context.Context) error {
	if d.recorder.Evidence().Procedure.Completed {
		d.site.Provider.ControlPlane().AwaitKubelets(ctx, d.living(ctx))
	}
	return nil
}

// settleKubernetes waits for the nodes, and then for the observers.
func (d *drill) settleKubernetes(ctx context.Context) {
	ctx, cancel := d.settleContext(ctx)
	defer cancel()
	if len(d.stuck) > 0 || d.recordNodes(ctx, false) { // an API server cannot work without its member
		d.kubernetes.Settle(ctx)
	}
}

// recordNodesAfter records the nodes again after a trial that has rebooted them, if Kubernetes worked before and etcd is back.
func (d *drill) recordNodesAfter(ctx context.Context, tried harness.TrialRecord) {
	worked := slices.ContainsFunc(d.recorder.Evidence().Nodes, harness.NodesView.Works)
	if worked && tried.Spec == (trial.RestartEveryHost{}).Spec() && !changedMembers(tried) {
		d.recordNodes(ctx, true)
	}
}

// recordNodes waits for the nodes, and reports whether they have no problem.
func (d *drill) recordNodes(ctx context.Context, afterReboot bool) bool {
	view := d.site.Provider.ControlPlane().AwaitNodes(ctx, d.living(ctx))
	if view == nil {
		return true
	}
	view.AfterReboot = afterReboot
	if view.Works() {
		d.recorder.Say(harness.KubernetesEvent, "", "API servers, controllers and nodes work")
	} else if late := d.machine.LateSince(d.recorder.Now() - time.Minute); late > kubernetesStall {
		view.Unsettled = fmt.Sprintf("this machine stalled for %.1f s", late.Seconds())
	}
	d.recorder.AddNodes(*view)
	return view.Works()
}

func (d *drill) closeKubernetes() error {
	if d.kubernetes == nil {
		return nil
	}
	d.site.SetKubernetes(nil)
	err := d.kubernetes.Close()
	d.kubernetes = nil
	return err
}
