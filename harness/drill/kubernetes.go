package drill

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes"
)

const (
	kubernetesStarts  = 3 * time.Minute // the control plane serves, and every workload has its pods
	kubernetesChanges = time.Minute     // objects are changed, and the pods are as asked for
	kubernetesSteps   = time.Minute     // more for a procedure, whose steps restart the control plane and wait for it
)

// startKubernetes starts a control plane on the cluster.
func (d *drill) startKubernetes(ctx context.Context) error {
	ca, cert, key, err := d.site.Certificates.OperatorFiles()
	if err != nil {
		return err
	}
	say := func(format string, args ...any) { d.recorder.Say(harness.KubernetesEvent, "", format, args...) }
	d.kubernetes, err = kubernetes.Start(ctx, kubernetes.Config{
		Programs: d.opts.KubernetesBin, ControllerManagerArgs: d.opts.ControllerManagerArgs, Dir: d.recorder.Dir,
		Endpoints: site.Endpoints(d.site.Hosts.Targets()), CA: ca, Cert: cert, Key: key, TLS: d.site.Certificates.TLS,
		Now: d.recorder.Now, Say: say, Broke: func(err error) { d.recorder.Broke("", err) },
	})
	if err != nil {
		return err
	}
	d.site.SetKubernetes(d.kubernetes)
	return nil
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
		if !d.allStuck(ctx) {
			waiting, cancel := d.settleContext(ctx)
			d.kubernetes.Settle(waiting)
			cancel()
		}
		d.recorder.SetKubernetes(d.kubernetes.Record(ctx))
	}
	return d.closeKubernetes()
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
