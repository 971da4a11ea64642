package team

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
)

// credit fills in who noticed the disaster, and who changed the cluster first. The steps must be in the order of their numbers.
func credit(game *harness.GameDayRecord, ev *harness.Evidence, struck time.Duration) {
	if struck == 0 {
		return
	}
	game.Decided = firstChange(ev, struck)
	if game.Decided.By != "" && game.Decided.At < game.Noticed.At { // the report came late
		game.Noticed = harness.Deed{}
	}
	game.Noticed = cmp.Or(game.Noticed, firstReaction(ev.Steps, struck, game.Decided))
	if game.Stopped == "" {
		game.Noticed = cmp.Or(game.Noticed, game.Ended)
	}
}

func deedOf(s harness.StepRecord) harness.Deed {
	return harness.Deed{By: s.By, At: s.At, Command: s.Command, Host: s.Host}
}

// firstReaction returns the first command after the fault by the author of the first change, or by anybody if there was no
// change. It ignores commands that the same person also ran before the fault, for example in a loop.
func firstReaction(steps []harness.StepRecord, struck time.Duration, change harness.Deed) harness.Deed {
	type habit struct{ by, command string }
	habits := map[habit]bool{}
	for _, s := range steps {
		switch {
		case s.At < struck:
			habits[habit{s.By, s.Command}] = true
		case s.By == "", change.By != "" && s.By != change.By:
		case !habits[habit{s.By, s.Command}], deedOf(s) == change:
			return deedOf(s)
		}
	}
	return harness.Deed{}
}

// firstChange returns the command whose effect on the cluster was seen first. If no effect was seen, it returns the first
// successful command whose words name a repair.
func firstChange(ev *harness.Evidence, struck time.Duration) harness.Deed {
	steps := slices.DeleteFunc(slices.Clone(ev.Steps), func(s harness.StepRecord) bool { return s.By == "" || s.Looks || s.At < struck })
	if seen := seenChanges(ev, steps); len(seen) > 0 {
		return deedOf(slices.MinFunc(seen, func(a, b seenChange) int { return cmp.Compare(a.at, b.at) }).step)
	}
	for _, s := range steps {
		if succeeded(s) && command.NamesRepair(s.Host, s.Command) {
			return deedOf(s)
		}
	}
	return harness.Deed{}
}

func succeeded(s harness.StepRecord) bool { return s.Error == "" && s.Output.ExitCode == 0 }

// seenChange is a change of the cluster, with the step that made it.
type seenChange struct {
	at   time.Duration
	step harness.StepRecord
}

// seenChanges returns the changes by these steps: the drill's own operations, effects on etcd's files and members, and the
// starts and stops of etcd.
func seenChanges(ev *harness.Evidence, steps []harness.StepRecord) (seen []seenChange) {
	for _, s := range steps {
		if succeeded(s) && command.Operates(s.Command) {
			seen = append(seen, seenChange{s.At, s})
		}
		if i := slices.IndexFunc(ev.Effects, func(e harness.StepEffect) bool { return e.Step == s.Number }); i >= 0 {
			seen = append(seen, seenChange{ev.Effects[i].At, authorOf(ev.Effects[i], s, steps)})
		}
	}
	for _, start := range ev.Starts {
		if s, ok := causeOf(steps, start.Host, start.At); ok && start.EtcdStart != nil && !start.Unasked {
			seen = append(seen, seenChange{start.At, s})
		}
	}
	for _, exit := range ev.Exits {
		if s, ok := causeOf(steps, exit.Host, exit.At); ok && (exit.Asked || exit.Signal != "") {
			seen = append(seen, seenChange{exit.At, s})
		}
	}
	return seen
}

// authorOf returns the step that made an effect, which was seen after step s. A file may also have been saved in an editor that
// is still open.
func authorOf(e harness.StepEffect, s harness.StepRecord, steps []harness.StepRecord) harness.StepRecord {
	for _, other := range append([]harness.StepRecord{s}, steps...) {
		runs := other.Number == s.Number || (other.At <= e.At && e.At <= other.At+other.Took)
		if runs && other.Host == e.Host && e.Name != "" && strings.Contains(other.Command, e.Name) {
			return other
		}
	}
	return s
}

// supervisorLag is how long after its command a start or a stop of etcd may be seen.
const supervisorLag = 2 * time.Second

// causeOf returns the step that started or stopped etcd at a moment: the latest one that ran on its host. Steps that name a
// repair go first, because somebody else may have an editor open.
func causeOf(steps []harness.StepRecord, host string, at time.Duration) (cause harness.StepRecord, found bool) {
	for _, s := range slices.Backward(steps) {
		switch {
		case s.Host != host || at < s.At || at > s.At+s.Took+supervisorLag:
		case command.NamesRepair(s.Host, s.Command):
			return s, true
		case !found:
			cause = s
			found = true
		}
	}
	return cause, found
}
