package drill

import (
	"context"
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkTwice returns an error if the options ask for a second drill that the plan cannot have.
func (p *plan) checkTwice(o Options) error {
	if !o.Twice {
		return nil
	}

	var why string
	switch members := p.promisedMembers(); {
	case p.kind.gameDay:
		why = "a team performs the recovery"
	case hasCheck(p.scenario.Promises, check.ProcedureRefused{}):
		why = "the recovery is expected to refuse to run, which leaves the cluster broken"
	case p.replaces(harness.ReplacementNew), p.replaces(harness.ReplacementNone):
		why = "its victims do not come back under their names"
	case hasCheck(slices.Concat(p.scenario.Promises, p.scenario.Hazards), check.DeadStayOut{}):
		why = "the return of the lost hosts may break the recovered cluster"
	case len(members) != len(p.hosts):
		why = "the disaster requires " + words.Count(len(p.hosts), "member") + ", but the recovery is expected to leave only " + words.And(members)
	default:
		return nil
	}
	return hint.Add(errors.New("the disaster cannot be repeated, because "+why), "remove --twice")
}

// runTwice runs a drill and, if it passes, a second one on the same hosts. It returns the last report.
func runTwice(ctx context.Context, rt harness.Runtime, p plan, o Options) (_ reports.Report, err error) {
	first := newDrill(p, o)
	first.occurrence = harness.FirstTime
	report, err := first.run(ctx, rt)
	if !first.leavesHosts {
		return report, err
	}

	defer func() { // this does nothing if the second drill has taken over the hosts
		ctx, cancel := context.WithTimeout(context.Background(), closeDeadline)
		defer cancel()
		err = errors.Join(err, first.site.Hosts.TearDown(ctx, false))
	}()
	if err != nil {
		return reports.Report{}, err
	}

	if o.FirstHeld != nil {
		o.FirstHeld(report)
	}
	if o.Batch != nil && o.Batch.RetentionDrill != "" { // a plan tests the retention once
		o.Batch = new(*o.Batch)
		o.Batch.OmitsRetention = true
	}
	second := newDrill(p, o)
	second.occurrence = harness.SecondTime
	second.recorder.DatabaseBytes = first.recorder.DatabaseBytes
	second.formerLimitations = first.recorder.Evidence().Limitations
	second.bootstrap.Inherit(first.bootstrap)
	second.site.Inherit(first.site)
	return second.run(ctx, rt)
}

// takeOver starts the second drill on the recovered cluster, instead of creating a new one.
func (d *drill) takeOver(ctx context.Context) error {
	d.recorder.Say(harness.DrillEvent, "", "repeating the disaster on the hosts as the first recovery left them")
	for _, l := range d.formerLimitations {
		d.recorder.AddLimitation(l)
	}
	d.site.Hosts.Follow()
	d.addChecksOfAdoptedAuth()
	if err := d.site.Hosts.Everywhere(ctx, heal); err != nil {
		return err
	}

	d.site.ReadPace(ctx)
	err := wait.Within(ctx, d.site.Limit(bootDeadline), func(ctx context.Context) error { return d.explainBoot(ctx, d.bootstrap.Resume(ctx)) })
	if err != nil {
		return err
	}
	if err := wait.Within(ctx, d.site.Limit(bootDeadline), d.bootstrap.ReduceQuotaAgain); err != nil {
		return err
	}
	return d.bootstrap.TakeStock(ctx)
}

// heal removes the faults of the first drill. A limit on disk capacity outlasts the recovery, so the disk could otherwise fill
// up before the second fault.
func heal(ctx context.Context, h harness.Host) error {
	if faulty, ok := h.(harness.Impairable); ok {
		return faulty.Heal(ctx)
	}
	return nil
}
