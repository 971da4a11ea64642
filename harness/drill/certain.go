package drill

import (
	"context"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/stored"
)

// whySkipTrials returns why a runbook's drill can skip the post-recovery tests, or "" if it cannot. To decide, it closes the
// operation log and evaluates the evidence so far. It ignores read errors, which the final evaluation reports.
func (d *drill) whySkipTrials() (why string, err error) {
	if d.plan.kind != byRunbook || len(trialsOf(d.scenario)) == 0 {
		return "", nil
	}

	checks, err := d.storedChecks()
	if err != nil {
		return "", err
	}
	// Skip the slowest check, because no diagnosis depends on it.
	checks = slices.DeleteFunc(checks, func(c harness.StoredCheck) bool { return c.Name == check.Linearizable{}.Name() })

	if err := d.ledger.Close(); err != nil {
		return "", err
	}
	opened, done, err := stored.OpenLedger(d.recorder.Dir, d.scratch())
	if err != nil {
		return "", nil
	}

	ev := d.recorder.Preliminary(d.site.Backups.List(), d.machine.SoFar(d.recorder.Dir), checks, opened)
	if cause := stored.CertainCause(ev); cause != nil {
		why = cause.Check + " has already failed, and the cause is known"
	}
	return why, done()
}

// whySkipNodes returns why waiting for the Kubernetes nodes cannot change the verdict or its cause, or "" if it can.
func (d *drill) whySkipNodes(ctx context.Context) string {
	ev := d.recorder.Evidence()
	switch {
	case !slices.ContainsFunc(check.OfNodes(), d.runsCheck) || !d.noJobs(ctx):
		return ""
	case ev.Procedure.Failed != "" && hasCheck(d.scenario.Promises, check.ProcedureCompleted{}):
		return "the recovery did not complete"
	case foundedEmpty(&ev) && d.lostOldKeys(ctx):
		return "etcd was started without its data"
	}
	return ""
}

// foundedEmpty reports whether a member started a new, empty cluster after the fault.
func foundedEmpty(ev *harness.Evidence) bool {
	return slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool {
		isAfterStrike := s.At > ev.Marks[harness.Struck]
		createsEmptyCluster := s.EtcdStart != nil && s.Data == harness.NoData && !s.Joins
		return isAfterStrike && createsEmptyCluster
	})
}

// lostOldKeys reports whether the cluster confirms that it has none of the keys that clients wrote before the fault.
func (d *drill) lostOldKeys(ctx context.Context) (lost bool) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	firstGeneration := d.recorder.Evidence().TrafficPrefix + "g0/"
	count := func(ctx context.Context, c *clientv3.Client) error {
		found, err := c.Get(ctx, firstGeneration, clientv3.WithPrefix(), clientv3.WithCountOnly())
		lost = err == nil && found.Count == 0
		return err
	}
	_ = d.site.Hosts.Client().Retry(ctx, "the old keys are counted", d.living(ctx), count, nil) // on error, lost stays false
	return lost
}
