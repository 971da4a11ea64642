package drill

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/appcheck"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

const (
	applicationStarts    = 2 * time.Minute  // time for the application's check to pass before the fault
	applicationReturns   = time.Minute      // time to pass again, counted from the expiry of its leases
	applicationCatchesUp = 10 * time.Second // time to pass after the drill has advanced the revision
	applicationAnswers   = 5 * time.Second  // time to pass after the recovery has stopped at a complication
)

// errApplicationDown ends a drill before the fault. The application's record has the reason.
var errApplicationDown = errors.New("an application does not work")

// declaredApplication monitors an application that cluster.yaml declares.
type declaredApplication struct {
	drill     *drill
	declared  layout.Application
	probe     *appcheck.Probe
	endProbe  func()
	ready     time.Duration             // when it first worked
	lease     time.Duration             // the longest lease of its keys
	recovered harness.ApplicationStatus // after the recovery; "": the drill did not wait
}

func newDeclaredApplication(d *drill, app layout.Application) *declaredApplication {
	log := func(w harness.RecordWrite) { _ = d.ledger.Wrote(w) } // closing the log returns the error
	probe := appcheck.New(app, d.recorder, d.applicationShell(d.plan.layout.HostNamed(app.Host)), log)
	return &declaredApplication{drill: d, declared: app, probe: probe, endProbe: func() {}}
}

// applicationShell returns the shell for an application's commands. The drill sets up the replacement of a lost host until the
// recovery begins. A command that fails meanwhile may only lack a certificate or a service there, so its result is unknown.
func (d *drill) applicationShell(host string) appcheck.Shell {
	shell := appcheck.ShellOn(d.site.Hosts, host)
	if r := d.plan.replacement; r == nil || !slices.Contains(r.Lost, host) {
		return shell
	}
	return func(ctx context.Context, command string, limit time.Duration) (harness.Output, error) {
		isEarly := !d.recorder.Marked(harness.ProcedureBegan)
		out, err := shell(ctx, command, limit)
		if out.ExitCode != 0 && isEarly && d.recorder.Marked(harness.Struck) {
			return harness.Output{}, harness.ErrHostGone
		}
		return out, err
	}
}

func (a *declaredApplication) prefix() string { return a.declared.Prefix }

func (a *declaredApplication) start(ctx context.Context) error {
	a.probe.Begin()
	a.endProbe = crew.InBackground(ctx, a.probe.Run)
	err := a.awaitBeforeStrike(ctx, 0)
	a.ready = a.drill.recorder.Now()
	return err
}

// confirm checks that the application still works after one full lease period, because the same is required after the recovery.
func (a *declaredApplication) confirm(ctx context.Context) error {
	keys, err := appcheck.ReadKeys(ctx, a.drill.site, a.prefix())
	if err != nil {
		return err
	}
	if keys.Count == 0 {
		a.drill.recorder.Say(harness.WarningEvent, "", "%s has no keys under %s: check its prefix", a.declared.Name, a.prefix())
	}
	a.lease = keys.LongestLease

	inEtcd, err := appcheck.HasRecords(ctx, a.drill.site, a.prefix(), a.probe.Acked())
	if err != nil {
		return err
	}
	if inEtcd {
		a.drill.recorder.SetRecordsInEtcd(a.declared.Name)
	}
	return a.verify(ctx, max(0, a.ready+a.lease-a.drill.recorder.Now()))
}

// verify waits for the application before the fault, and ends the drill if its output or its records cannot be judged.
func (a *declaredApplication) verify(ctx context.Context, lease time.Duration) error {
	if err := a.awaitBeforeStrike(ctx, lease); err != nil {
		return err
	}
	if problem := cmp.Or(a.probe.VerifyAcceptedChanges(), a.probe.List(ctx, harness.BeforeStrike)); problem != "" && ctx.Err() == nil {
		a.recordUnseen(harness.BeforeStrike, problem)
		return errApplicationDown
	}
	return ctx.Err()
}

// change runs the user's before-strike command. A sweep skips this step and the next, because their duration would count against
// the backup policy.
func (a *declaredApplication) change(ctx context.Context) error {
	if a.drill.runsCheck(check.LossWithinPolicy{}) {
		return nil
	}
	a.probe.Disturbed() // the command of another application may change this one too
	if a.declared.BeforeStrike == "" {
		return nil
	}
	if problem := a.probe.RunBeforeStrike(ctx, a.drill.scenario.Name); problem != "" {
		a.recordUnseen(harness.BeforeStrike, problem)
		return errApplicationDown
	}
	return nil
}

// confirmChanges notes the output that the recovery must keep. It also lets the application see the revisions that
// openRevisionGap wrote.
func (a *declaredApplication) confirmChanges(ctx context.Context) error {
	if a.drill.runsCheck(check.LossWithinPolicy{}) {
		return nil
	}
	return a.verify(ctx, 0)
}

func (a *declaredApplication) struck()                            { a.probe.Disturbed() }
func (*declaredApplication) finishRecovery(context.Context) error { return nil }

func (a *declaredApplication) recordRecovery(ctx context.Context) error {
	d := a.drill
	switch {
	case !d.recorder.Marked(harness.Struck):
		// A game day was ended before the fault, so there is no recovery to record.
	case d.stoppedAtComplication(): // it need not work, so its lease does not matter
		a.await(ctx, harness.AfterRecovery, 0, applicationAnswers)
	case !d.recorder.Evidence().Procedure.Completed:
		a.recordUnseen(harness.AfterRecovery, "the drill did not wait, because the recovery did not complete")
	case d.allStuck(ctx):
		a.recordUnseen(harness.AfterRecovery, "the drill did not wait, because no etcd member serves requests")
	default:
		a.recovered = a.await(ctx, harness.AfterRecovery, a.lease, a.returnTimeout())
	}
	return nil
}

// recordAfterRevisionGap checks the application again, after its probe has ended and the drill has advanced the revision.
func (a *declaredApplication) recordAfterRevisionGap(ctx context.Context) {
	waited := a.probe.AwaitOnePass(ctx, harness.AfterRevisionAdvanced, applicationCatchesUp)
	a.drill.recorder.AddApplicationWait(a.declared.Name, waited)
}

// recordPowerCuts checks the application after the restart test. It then stops the probe, because later tests do not check
// applications.
func (a *declaredApplication) recordPowerCuts(ctx context.Context) error {
	if a.recovered == harness.ApplicationUp {
		a.await(ctx, harness.AfterPowerCuts, a.lease, a.returnTimeout())
	}
	return a.close()
}

func (a *declaredApplication) close() error {
	a.endProbe()
	return nil
}

func (a *declaredApplication) awaitBeforeStrike(ctx context.Context, lease time.Duration) error {
	status := a.await(ctx, harness.BeforeStrike, lease, a.drill.site.Limit(applicationStarts))
	if status != harness.ApplicationUp && ctx.Err() == nil {
		return errApplicationDown
	}
	return ctx.Err()
}

func (a *declaredApplication) returnTimeout() time.Duration {
	return cmp.Or(a.drill.opts.Patience, a.drill.site.Limit(applicationReturns))
}

// await records a wait for the application, and returns its result. After the fault, it also lists the records of an application
// that works. The list of one that is down may be empty, although nothing is lost.
func (a *declaredApplication) await(ctx context.Context, stage harness.ApplicationStage, lease, timeout time.Duration) harness.ApplicationStatus {
	waited := a.probe.Await(ctx, stage, lease, timeout)
	a.drill.recorder.AddApplicationWait(a.declared.Name, waited)
	if stage != harness.BeforeStrike && waited.Status == harness.ApplicationUp {
		a.probe.List(ctx, stage) // records-kept judges the result
	}
	return waited.Status
}

func (a *declaredApplication) recordUnseen(stage harness.ApplicationStage, why string) {
	now := a.drill.recorder.Now()
	a.drill.recorder.AddApplicationWait(a.declared.Name, harness.ApplicationWait{Stage: stage, From: now, Until: now, Status: harness.ApplicationUnseen, Text: why})
}

// recordJournals stores the logs of all services that may belong to a declared application.
func (d *drill) recordJournals(ctx context.Context, stage harness.ApplicationStage) error {
	if len(d.plan.applications()) == 0 {
		return nil
	}
	ev := d.recorder.Evidence()
	since := map[harness.ApplicationStage]time.Duration{
		harness.BeforeStrike: math.MinInt64, harness.AfterRecovery: ev.Marks[harness.Struck], harness.AfterPowerCuts: ev.Marks[harness.Collected],
	}[stage]
	return crew.Do(d.plan.layout.Hosts(), func(m layout.Member) error {
		if d.site.Hosts.InPlaceOf(m.Host) != m.Host { // the new machine is among the hosts too
			return nil
		}
		return appcheck.RecordJournals(ctx, d.recorder, appcheck.ShellOn(d.site.Hosts, m.Host), m, stage, since)
	})
}
