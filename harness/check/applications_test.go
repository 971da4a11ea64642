package check_test

import (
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
	return []judged{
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
