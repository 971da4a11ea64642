package check_test

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// waitedFor adds a wait for the application orders.
func waitedFor(stage harness.ApplicationStage, status harness.ApplicationStatus, text string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		if ev.Applications == nil {
			ev.Applications = []harness.ApplicationRecord{{Name: "orders"}}
		}
		app := &ev.Applications[0]
		app.Waits = append(app.Waits, harness.ApplicationWait{Stage: stage, Until: time.Minute, Status: status, Text: text})
	}
}

// withApplications is an RTO that etcd meets in the honest drill.
var withApplications = check.OutageWithinLimit{Limit: 10 * time.Second, WithoutOwnTime: true, Applications: true}

// printed adds a wait after which the check of orders prints something else.
func printed(stage harness.ApplicationStage, kind harness.ApplicationChangeKind) func(*harness.Evidence, *book) {
	return all(waitedFor(stage, harness.ApplicationUp, "0 paid orders"), func(ev *harness.Evidence, _ *book) {
		waits := ev.Applications[0].Waits
		waits[len(waits)-1].Change = &harness.ApplicationChange{Kind: kind, From: "500 paid orders", To: "0 paid orders"}
	})
}

// was gives orders a status for a time from the start of the procedure.
func was(status harness.ApplicationStatus, took time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Applications[0].States = []harness.ApplicationState{
			{Status: harness.ApplicationUp}, {At: beganAt, Status: status}, {At: beganAt + took, Status: harness.ApplicationUp},
		}
	}
}

// lastFailed adds the last failed check of the outage that was has added. It begins after a time from the start of the procedure.
func lastFailed(after time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		app := &ev.Applications[0]
		app.States = slices.Insert(app.States, 2, harness.ApplicationState{At: beganAt + after, Status: harness.ApplicationDown})
	}
}

func logged(ev *harness.Evidence, _ *book) {
	journal := func(stage harness.ApplicationStage, unit, text string, at time.Duration) harness.Journal {
		return harness.Journal{Stage: stage, Host: "pg-1", Unit: unit, File: unit + ".log", LastError: text, ErrorAt: at}
	}
	ev.Journals = []harness.Journal{
		journal(harness.AfterRecovery, "exporter", "older", 1), journal(harness.AfterRecovery, "patroni", "etcd does not respond", 2),
		journal(harness.AfterRecovery, "quiet", "", 0), journal(harness.AfterPowerCuts, "patroni", "later", 3),
	}
}

func applicationCases() []judged {
	worked, work, survive := check.ApplicationsWorked{}, check.ApplicationsWork{}, check.ApplicationsSurviveReboot{}
	up := func(stage harness.ApplicationStage) func(*harness.Evidence, *book) {
		return waitedFor(stage, harness.ApplicationUp, "primary pg-1")
	}
	down := func(stage harness.ApplicationStage) func(*harness.Evidence, *book) {
		return waitedFor(stage, harness.ApplicationDown, "its check on pg-1 exits with status 1")
	}
	powerCut := func(ev *harness.Evidence, _ *book) {
		ev.Trials = []harness.TrialRecord{{Spec: survive.Needs()[0], Ran: true}}
	}
	second := func(ev *harness.Evidence, _ *book) {
		ev.Applications = append(ev.Applications, harness.ApplicationRecord{Name: "shop"})
	}
	gapClosed := func(closed, appBack time.Duration) func(*harness.Evidence, *book) {
		return func(ev *harness.Evidence, _ *book) {
			ev.RevisionGap = &harness.RevisionGap{From: 100, To: 20_000, Closed: closed}
			ev.Applications[0].States = []harness.ApplicationState{{Status: harness.ApplicationDown}, {At: appBack, Status: harness.ApplicationUp}}
		}
	}
	unchanged := check.ApplicationsUnchanged{}
	const recovered = harness.AfterRecovery
	slow := was(harness.ApplicationDown, 20*time.Second)
	return []judged{
		{unchanged, "it prints the same", up(recovered), harness.Held},
		{unchanged, "it prints something else", printed(recovered, harness.OutputChanged), harness.Violated},
		{unchanged, "the change is accepted", printed(recovered, harness.OutputAccepted), harness.Held},
		{unchanged, "it always changes", printed(recovered, harness.OutputUnsteady), harness.Inconclusive},
		{unchanged, "it changes in the power failures", all(printed(recovered, harness.OutputAccepted), printed(harness.AfterPowerCuts, harness.OutputChanged)), harness.Violated},
		{unchanged, "it stays down", down(recovered), harness.Inconclusive},

		{withApplications, "an application is back in time", normal(up(recovered), was(harness.ApplicationDown, 9*time.Second)), harness.Held},
		{withApplications, "an application is back too late", normal(up(recovered), slow), harness.Violated},
		{withApplications, "it is late by a check that hangs", normal(up(recovered), slow, lastFailed(9*time.Second)), harness.Inconclusive},
		{withApplications, "it is late by more than its last check", normal(up(recovered), slow, lastFailed(19*time.Second)), harness.Violated},
		{withApplications, "it is late by a stall", normal(up(recovered), slow, standstill(10*time.Second, 11*time.Second)), harness.Inconclusive},
		{withApplications, "it is late by the pause of a game day", normal(up(recovered), slow, pausedBetween(5*time.Second, 17*time.Second)), harness.Held},
		{withApplications, "it was not checked for a short time", normal(up(recovered), was(harness.ApplicationUnseen, 9*time.Second)), harness.Held},
		{withApplications, "it was not checked for a long time", normal(up(recovered), was(harness.ApplicationUnseen, 11*time.Second)), harness.Inconclusive},
		{withApplications, "it was not seen to work again", normal(up(harness.BeforeStrike)), harness.Inconclusive},
		{check.OutageWithinLimit{Limit: withApplications.Limit}, "stored by a version whose RTO was only etcd's", normal(up(recovered), slow), harness.Held},

		{tokens, "hangs, but the declared client works", all(keeper(hung), up(recovered)), harness.Held},
		{tokens, "hangs, and the declared client is down", all(keeper(hung), down(recovered)), harness.Violated},
		{tokens, "hangs, and one declared client was not checked", all(keeper(hung), up(recovered), second), harness.Inconclusive},
		{tokens, "works, and the declared client is down", down(recovered), harness.Held},

		{work, "it stays down, and has logged why", all(down(recovered), logged), harness.Violated},
		{work, "it works only after the traffic has passed the old revision", all(up(harness.AfterRecovery), gapClosed(30*time.Second, 31*time.Second)), harness.Inconclusive},
		{work, "it works before the traffic has passed the old revision", all(up(harness.AfterRecovery), gapClosed(30*time.Second, 20*time.Second)), harness.Held},
		{work, "it works, and the traffic never passes the old revision", all(up(harness.AfterRecovery), gapClosed(0, 20*time.Second)), harness.Held},
		{work, "the traffic passes the old revision after the wait", all(up(harness.AfterRecovery), gapClosed(2*time.Minute, 3*time.Minute)), harness.Held},
		{survive, "the revision gap is not its subject", all(powerCut, up(harness.AfterPowerCuts), gapClosed(30*time.Second, 31*time.Second)), harness.Held},
		{worked, "it worked", up(harness.BeforeStrike), harness.Held},
		{worked, "it worked, and then stopped", all(up(harness.BeforeStrike), down(harness.BeforeStrike)), harness.Inconclusive},
		{work, "it works", up(harness.AfterRecovery), harness.Held},
		{work, "it stays down", all(up(harness.BeforeStrike), down(harness.AfterRecovery)), harness.Violated},
		{work, "it stays down after a long stall", all(down(harness.AfterRecovery), standstill(30*time.Second, 3*time.Second)), harness.Inconclusive},
		{work, "it stays down after a short stall", all(down(harness.AfterRecovery), standstill(30*time.Second, time.Second)), harness.Violated},
		{work, "it stays down, and a long stall follows", all(down(harness.AfterRecovery), standstill(90*time.Second, 3*time.Second)), harness.Violated},
		{work, "its host is off", waitedFor(harness.AfterRecovery, harness.ApplicationUnseen, "its host pg-1 is off"), harness.Inconclusive},
		{work, "only one of two was seen", all(up(harness.AfterRecovery), second), harness.Inconclusive},
		{survive, "it works", all(powerCut, up(harness.AfterPowerCuts)), harness.Held},
		{survive, "it stays down", all(powerCut, up(harness.AfterRecovery), down(harness.AfterPowerCuts)), harness.Violated},
		{survive, "it was down before", all(powerCut, down(harness.AfterRecovery)), harness.Inconclusive},
		{survive, "the power was not cut", up(harness.AfterRecovery), harness.Inconclusive},
	}
}
