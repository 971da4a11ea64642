package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

var _ trial.Hashed = livecluster.Recovered{}

// runTrials runs the post-recovery tests (trials) that the scenario's checks need. Tests for required checks come before those
// for hazards, which may break the cluster, and restarts come before the loss of a member. The lost hosts are powered on last,
// because they may break the cluster permanently.
func (d *drill) runTrials(ctx context.Context) error {
	ev := d.recorder.Evidence()
	if ev.Interruption != nil && !ev.Procedure.Completed {
		return nil // save time: the recovery has already failed, and many such drills run in a row
	}

	needless, err := d.whySkipTrials()
	if err != nil {
		return err
	}

	d.allowForManualStart(&ev)
	specs := trialsOf(d.scenario)
	for _, spec := range specs {
		t, err := trial.For(spec, specs)
		if err != nil {
			return err
		}
		if kill, is := t.(trial.KillOneMember); is {
			kill.Known = ev.Procedure.Announced
			t = kill
		}

		tried := harness.TrialRecord{Spec: spec, Reason: cmp.Or(whyTooBroken(spec, d.scenario.Promises, &ev), needless, whyNoReboot(spec, &ev))}
		if tried.Reason == "" {
			tried.Reason = d.awaitUnchanged(ctx)
		}
		if tried.Reason == "" && spec == (trial.KillOneMember{}).Spec() { // read now; the killed host may still be booting at the end
			if err := wait.Within(ctx, collectDeadline, d.recordRestartedSettings); err != nil {
				return err
			}
		}

		begun := d.recorder.Now()
		if tried.Reason == "" {
			d.recorder.Say(harness.TrialEvent, "", "post-recovery test: %s", t)
			if tried, err = d.runTrial(ctx, t); err != nil {
				return fmt.Errorf("post-recovery test %s: %w", spec, err)
			}
		}
		tried.Begun = begun
		tried.Took = d.recorder.Now() - begun
		d.recorder.AddTrial(tried)

		if !tried.Ran {
			d.recorder.Say(harness.TrialEvent, "", "not tested: %s: %s", t, tried.Reason)
			continue
		}
		if tried.Sent > 0 {
			d.recorder.SayRoutine(harness.TrialEvent, "", "%d of %d writes acknowledged after the test", tried.Acked, tried.Sent)
		}
		if err := d.recordApplicationsAfter(ctx, tried); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// recovered returns the recovered cluster for a post-recovery test.
func (d *drill) recovered() livecluster.Recovered {
	hosts := d.site.Hosts
	away := hosts.Away()
	return livecluster.Recovered{
		Client: hosts.Client(), Hosts: append(hosts.Present(), away...), Evidence: d.recorder.Evidence(), Stuck: d.stuck,
		Slack: d.site.Limit(trialDeadline) - trialDeadline,
		IsDead: func(ctx context.Context, h harness.Host) bool {
			return slices.Contains(away, h) || hosts.LeftBehind(ctx, h, false)
		},
	}
}

// whyTooBroken returns why the cluster is too broken for a post-recovery test, or "" if the test should run. A test is skipped
// only if the required check every-member-serves has failed, so skipping cannot change the verdict. kill-one-member still runs
// if any member serves requests, because it shows the consequences of the missing member.
func whyTooBroken(spec harness.TrialSpec, promises []harness.Check, ev *harness.Evidence) string {
	promise := check.EveryMemberServes{}
	if !hasCheck(promises, promise) || promise.Judge(ev).Verdict != harness.Violated {
		return ""
	}

	var broken []string
	for _, v := range ev.After {
		if !v.Serves {
			broken = append(broken, v.Host)
		}
	}

	switch {
	case len(broken) == len(ev.After):
		return "no member served requests after the recovery"
	case spec == trial.KillOneMember{}.Spec():
		return ""
	}
	return strings.Join(broken, ", ") + " did not serve requests after the recovery"
}

// changedMembers reports whether etcd exited during a post-recovery test, or the members differed after a restart.
func changedMembers(t harness.TrialRecord) bool {
	return len(t.Exits) > 0 || slices.ContainsFunc(t.Restarts, func(r harness.Restart) bool { return r.Differs != "" })
}

// runTrial runs one post-recovery test. It discards the result if a manual recovery may have filled a disk, because an etcd
// that exits for lack of space looks like one that the cluster rejected.
func (d *drill) runTrial(ctx context.Context, t harness.Trial) (tried harness.TrialRecord, err error) {
	full := d.noSpaceErrors.Load()
	recovered := d.recovered()
	waits := len(recovered.Hosts) + 2 // one per host restart, one for restarting all, one for the writes
	err = wait.Within(ctx, trialDeadline+time.Duration(waits)*recovered.Slack, func(ctx context.Context) error {
		tried, err = t.Try(ctx, recovered)
		return err
	})

	diskWasFull := d.noSpaceErrors.Load() > full || (d.mayFillDisks() && errors.Is(err, syscall.ENOSPC))
	if ctx.Err() == nil && diskWasFull {
		const reason = "a host's disk is full: the recovery may have filled it, or the disk that all hosts share, such as Docker's, has no room"
		return harness.TrialRecord{Spec: t.Spec(), Reason: reason}, nil
	}
	return tried, err
}

// trialsOf returns the post-recovery tests that a scenario's checks need, without duplicates, in the order of runTrials.
func trialsOf(s harness.Scenario) (specs []harness.TrialSpec) {
	for _, checks := range [][]harness.Check{s.Promises, s.Hazards} {
		var needed []harness.TrialSpec
		for _, c := range checks {
			for _, spec := range c.Needs() {
				if !slices.Contains(specs, spec) && !slices.Contains(needed, spec) {
					needed = append(needed, spec)
				}
			}
		}
		slices.SortStableFunc(needed, func(a, b harness.TrialSpec) int { return rank(a) - rank(b) })
		specs = append(specs, needed...)
	}

	last := trial.PowerOnTheDead{}.Spec()
	if i := slices.Index(specs, last); i >= 0 {
		specs = append(slices.Delete(specs, i, i+1), last)
	}
	return specs
}

// rank is a sort key that puts kill-one-member after the other tests.
func rank(spec harness.TrialSpec) int {
	if spec == (trial.KillOneMember{}.Spec()) {
		return 1
	}
	return 0
}

// unchangedTimeout is how long the cluster may take to recover from the previous test, for example while a restarted host
// catches up.
const unchangedTimeout = 15 * time.Second

// awaitUnchanged waits until the members are in the same state as when the evidence was collected, because a test of a
// different state says nothing about the recovery. It returns the difference, or "" if there is none. It does not wait if an
// earlier test has broken the cluster.
func (d *drill) awaitUnchanged(ctx context.Context) (differs string) {
	ctx, cancel := context.WithTimeout(ctx, d.site.Limit(unchangedTimeout))
	defer cancel()
	_ = wait.Until(ctx, wait.Often, "the cluster is back in its previous state", func(ctx context.Context) (bool, string) {
		recovered := d.recovered()
		broken := slices.ContainsFunc(d.recorder.Evidence().Trials, changedMembers)
		if broken {
			recovered.Stuck = d.recorder.Evidence().Hosts
		}
		now := recovered.Members(ctx)
		if ctx.Err() == nil || differs == "" {
			differs = firstDifference(d.recorder.Evidence().After, now)
		}
		return differs == "" || broken, differs
	})
	return differs
}

// firstDifference returns the first difference in the views of the hosts that answered before, or "" if they match.
func firstDifference(before, now []harness.MemberView) string {
	for _, was := range before {
		if was.Error != "" {
			continue
		}
		i := slices.IndexFunc(now, func(is harness.MemberView) bool { return is.Host == was.Host })
		switch {
		case i < 0:
			return was.Host + " no longer exists"
		case now[i].Error != "":
			return fmt.Sprintf("%s no longer responds: %s", was.Host, now[i].Error)
		case now[i].Membership() != was.Membership():
			return fmt.Sprintf("%s lists %s, but listed %s when the evidence was collected", was.Host, now[i].Membership(), was.Membership())
		case was.Serves && !now[i].Serves:
			return fmt.Sprintf("%s no longer serves requests: %s", was.Host, now[i].ServeError)
		}
	}
	return ""
}
