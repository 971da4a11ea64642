package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func played(unfinished string, events ...harness.PlayedEvent) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Schedule = &harness.ScheduleRecord{Planned: 2, Played: events, Unfinished: unfinished}
	}
}

var (
	tookEffect = harness.PlayedEvent{Kind: "kill-etcd"}
	missed     = harness.PlayedEvent{Kind: "move-leader", Missed: "m1 leads already"}
)

var scheduleCases = []judged{
	{check.SchedulePlayed{}, "one event took effect", played("", tookEffect, missed), harness.Held},
	{check.SchedulePlayed{}, "none took effect", played("", missed, missed), harness.Inconclusive},
	{check.SchedulePlayed{}, "it ended early", played("the schedule ended at event 1", tookEffect), harness.Inconclusive},
	{check.SchedulePlayed{}, "there was none", nothing, harness.Inconclusive},
}
