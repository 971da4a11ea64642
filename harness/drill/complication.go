package drill

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// addComplication adds the complication of the options to the plan.
func (p *plan) addComplication(o Options) error {
	c := o.Complication
	if err := c.Validate(); err != nil || c == "" {
		return err
	}
	if why := p.cannotHave(c); why != "" {
		return &complicationError{name: c, reason: why}
	}
	p.complication = &harness.ComplicationRecord{Name: c, RecoveryRequired: slices.Contains(o.RequireRecovery, c)}
	p.faultable = p.faultable.With(c.Needs())
	return nil
}

// cannotHave returns why the scenario cannot have a complication, "" if it can.
func (p *plan) cannotHave(c harness.Complication) string {
	s := p.scenario
	ofBackup := c == harness.BackupDamaged || c == harness.BackupMissing
	switch {
	case len(p.steps) == 0:
		return "the cluster recovers by itself"
	case s.AtBirth:
		return "the fault occurs before the cluster has data"
	case hasCheck(s.Promises, check.ProcedureRefused{}):
		return "the recovery is already expected to refuse to run"
	case ofBackup && s.Backups.Every == 0:
		return "the scenario takes no backups"
	case ofBackup && hasCheck(s.Premises, check.PrefixWasDeleted{}):
		return "the newest backup already lacks the deleted keys"
	case c == harness.HostDiskFull && hasCheck(s.Premises, check.DisksWereFull{}):
		return "the disks are already full"
	case c == harness.HostUnreachable && len(p.hosts) == 1:
		return "the cluster has only one host"
	case c == harness.HostUnreachable && len(p.hostsAfterLoss()) == 1:
		return "only one host is left"
	case !ofBackup && slices.ContainsFunc(s.Premises, p.leavesNoHost):
		return "no host is running when the recovery begins"
	}
	return ""
}

// leavesNoHost reports whether a precondition requires every host to be powered off or lost. Lost system containers do not
// count, because they are replaced at once.
func (p *plan) leavesNoHost(premise harness.Check) bool {
	var hosts []string
	switch c := premise.(type) {
	case check.HostsWereOff:
		hosts, _ = c.Who.Select(p.hosts, p.hosts[0])
	case check.HostsWereLost:
		if p.layout == nil {
			hosts, _ = c.Who.Select(p.hosts, p.hosts[0])
		}
	}
	return len(hosts) == len(p.hosts)
}

// recoverComplicated applies the complication, runs the recovery, and selects the checks that apply to its outcome.
func (d *drill) recoverComplicated(ctx context.Context) error {
	var chosen []string
	if len(d.opts.Victims) > 0 {
		chosen = d.scenario.Victims.Hosts
	}
	var c harness.ComplicationRecord
	if err := wait.Within(ctx, d.site.Limit(strikeDeadline), func(ctx context.Context) (err error) {
		c, err = d.site.Complicate(ctx, d.plan.complication.Name, chosen)
		return err
	}); err != nil {
		return err
	}

	c.Absent = c.Name == harness.HostUnreachable && c.At > 0
	c.Served = d.stillServes(ctx)
	c.RecoveryRequired = d.plan.complication.RecoveryRequired
	d.recorder.SetComplication(c)

	if err := d.runRecovery(ctx); err != nil {
		return err
	}

	ev := d.recorder.Evidence()
	facilitatorStopped := ev.GameDay != nil && ev.GameDay.Stopped != ""
	switch {
	case !ev.Procedure.Completed && (ev.Procedure.TimedOut || facilitatorStopped):
		d.reviseChecks(wasStopped)
	case !ev.Procedure.Completed && c.RecoveryRequired:
		d.reviseChecks(requiredButStopped)
	case !ev.Procedure.Completed:
		d.reviseChecks(stoppedItself)
	case c.Absent:
		return d.bringBack(ctx, c)
	case c.Name == harness.HostDiskFull:
		d.reviseChecks(completedOnFullDisk)
	}
	return nil
}

// stillServes reports whether the cluster serves a new client in spite of the disaster and the complication. It waits for an
// election, because the complication may have hit the leader.
func (d *drill) stillServes(ctx context.Context) bool {
	if d.recorder.Marked(harness.QuorumLost) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, detectTimeout+d.site.Pace().ElectionSlack())
	defer cancel()
	return wait.Until(ctx, wait.Often, "the cluster serves requests", func(ctx context.Context) (bool, string) {
		probe, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		return observe.FreshServed(probe, d.site.Hosts.Targets()) == nil, ""
	}) == nil
}

// returnTimeout is how long a host that comes back gets to boot and to serve.
const returnTimeout = 30 * time.Second

// bringBack powers on the unreachable host after a recovery that completed without it, because in production it would
// eventually return with its old disk. If its member serves requests, all required checks include it. Otherwise the cluster is
// checked without it.
func (d *drill) bringBack(ctx context.Context, c harness.ComplicationRecord) error {
	h := d.site.Hosts.Named(c.Host)
	d.recorder.Say(harness.DrillEvent, c.Host, "the host is reachable again, and starts with its old disk")
	if err := d.site.Reconnect(ctx, h); err != nil {
		return err
	}

	// The member's initial corruption check needs no extra time, because its peers are running.
	limited, cancel := context.WithTimeout(ctx, d.site.Limit(returnTimeout)-d.site.Pace().InitialCheck)
	defer cancel()
	if wait.Until(limited, wait.Often, c.Host+" serves requests", func(ctx context.Context) (bool, string) {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		return observe.FreshServed(ctx, d.site.Hosts.Client().Targets(h)) == nil, ""
	}) == nil {
		c.Absent = false
		d.recorder.SetComplication(c)
		return nil
	}

	d.recorder.Say(harness.DrillEvent, c.Host, "this member does not serve requests, so the cluster is checked without it")
	err := d.site.CutOff(ctx, h)
	if len(d.living(ctx)) < 3 {
		d.reviseChecks(noMemberToSpare)
	}
	return err
}
