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
	return []judged{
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
