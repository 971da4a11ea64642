package check

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// SchedulePlayed holds when a schedule was played to its end. It is never violated. It is a promise and not a premise,
// because a bug of etcd may end a schedule early, and the other findings must count then.
type SchedulePlayed struct{ none }

// Name is schedule-played.
func (SchedulePlayed) Name() string { return "schedule-played" }

// Claim returns the statement that Held affirms.
func (SchedulePlayed) Claim() string {
	return "the fault schedule ran to completion, and at least one event took effect"
}

// Judge reads the record of the schedule.
func (SchedulePlayed) Judge(ev *harness.Evidence) harness.Result {
	s := ev.Schedule
	switch {
	case s == nil:
		return notSeen("no fault schedule was run")
	case s.Unfinished != "":
		return notSeen("%s", s.Unfinished)
	case s.TookEffect() == 0:
		return notSeen("no event took effect")
	}
	return held("%d of %s took effect", s.TookEffect(), words.Count(s.Planned, "event"))
}
