package check

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// SchedulePlayed holds when a fault schedule ran to completion, and is otherwise inconclusive. It is a required check rather
// than a precondition, because a bug in etcd may end a schedule early, and an unmet precondition would hide the other checks'
// failures.
type SchedulePlayed struct{ none }

// Name returns "schedule-played".
func (SchedulePlayed) Name() string { return "schedule-played" }

// Claim returns the statement that is true if the check passes.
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
