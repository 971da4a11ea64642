package drill

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/revisiongap"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// application is a program that keeps its state in etcd: Kubernetes, or one that cluster.yaml declares. Each implementation
// probes its program, records the results, and sets its own deadlines. A drill calls the methods in the order below.
type application interface {
	// prefix returns the common prefix of its keys.
	prefix() string
	// start returns when the application works. It is called before the first backup.
	start(context.Context) error
	// confirm checks the application again, once the cluster is in its steady state.
	confirm(context.Context) error
	// change modifies the application's state between the last backup and the fault.
	change(context.Context) error
	// confirmChanges checks the application again, once all applications have been changed.
	confirmChanges(context.Context) error
	// struck is called when the fault is injected.
	struck()
	// finishRecovery lets the last steps of the recovery take effect, before etcd settles.
	finishRecovery(context.Context) error
	// recordRecovery waits until the application works on the recovered cluster, and records the result.
	recordRecovery(context.Context) error
	// recordPowerCuts does the same after the restart test, which simulates power failures.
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
		return crew.Do(d.applications, func(app application) error { return method(app, ctx) })
	}
}

// changeApplications changes all applications before it confirms any, because the change of one may affect another.
func (d *drill) changeApplications(ctx context.Context) error {
	if err := d.eachApplication(application.change)(ctx); err != nil {
		return err
	}
	return d.eachApplication(application.confirmChanges)(ctx)
}

// recordApplicationsAfter checks the applications again after the restart test, if etcd survived it.
func (d *drill) recordApplicationsAfter(ctx context.Context, tried harness.TrialRecord) error {
	if tried.Spec != (trial.RestartEveryHost{}).Spec() || changedMembers(tried) {
		return nil
	}
	if err := d.eachApplication(application.recordPowerCuts)(ctx); err != nil {
		return err
	}
	return d.recordJournals(ctx, harness.AfterPowerCuts)
}

func (d *drill) closeApplications() (err error) {
	for _, app := range d.applications {
		err = errors.Join(err, app.close())
	}
	return err
}
