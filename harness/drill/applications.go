package drill

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/revisiongap"
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/trial"
)

// application is a program that keeps its state in the cluster: Kubernetes, or one that cluster.yaml declares. It probes
// itself, keeps its own record, and has its own deadlines. A drill calls its methods in this order.
type application interface {
	// prefix returns the common prefix of its keys.
	prefix() string
	// start returns when the application works. It is called before the first backup.
	start(context.Context) error
	// confirm is called in the steady state.
	confirm(context.Context) error
	// change changes its state between the last backup and the strike.
	change(context.Context) error
	// struck is called at the moment of the strike.
	struck()
	// finishRecovery lets the last steps of the recovery take effect, before etcd settles.
	finishRecovery(context.Context) error
	// recordRecovery waits until it works on the settled cluster, and records the result.
	recordRecovery(context.Context) error
	// recordPowerCuts does the same when etcd is back after the power cuts.
	recordPowerCuts(context.Context) error
	// close ends its probe. It may be called at any time, and more than once.
	close() error
}

// newApplications returns the drill's applications, and tells the site which keys are theirs.
func (d *drill) newApplications() (all []application) {
	if d.opts.Kubernetes {
		all = append(all, &kubernetesApplication{drill: d})
	}
	for _, app := range d.plan.applications() {
		all = append(all, newDeclaredApplication(d, app))
	}

	owners := &d.site.Cluster.KeyOwners
	owners.Unknown = d.plan.hasUserFiles()
	for _, app := range all {
		owners.Applications = append(owners.Applications, app.prefix())
	}
	if len(all) > 0 {
		owners.Applications = append(owners.Applications, revisiongap.Key)
	}
	return all
}

// eachApplication returns a function that calls a method of all applications at once.
func (d *drill) eachApplication(method func(application, context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		return parallel.Do(d.applications, func(app application) error { return method(app, ctx) })
	}
}

// recordApplicationsAfter records the applications again after the trial that cuts the power, if etcd is back.
func (d *drill) recordApplicationsAfter(ctx context.Context, tried harness.TrialRecord) error {
	if tried.Spec != (trial.RestartEveryHost{}).Spec() || changedMembers(tried) {
		return nil
	}
	return d.eachApplication(application.recordPowerCuts)(ctx)
}

func (d *drill) closeApplications() (err error) {
	for _, app := range d.applications {
		err = errors.Join(err, app.close())
	}
	return err
}
