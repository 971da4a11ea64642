package reports

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// maxChangesBetween is how many successful changes may lie between the command at which a recovery stopped and a failure "just
// before" it. A script often reads a value, prepares something, and only then uses the value.
const maxChangesBetween = 2

// failedJustBefore returns the last command that failed with a message shortly before a recovery stopped, or nil. It skips
// commands that ran again, and shown, which the result already has.
func failedJustBefore(ev *harness.Evidence, stop Stop, shown *FailedChange) *FailedChange {
	end := beginOf(ev, stop)
	failures, since := recentFailedSteps(ev, end)
	for _, l := range ev.FailedLines {
		if since <= l.At && l.At <= end {
			failures = append(failures, failureOfLine(ev, l))
		}
	}

	failures = slices.DeleteFunc(failures, func(f failure) bool {
		isStop := f.Step == stop.Step && f.Place == stop.Place && (f.Step > 0 || f.at == end)
		isShown := shown != nil && f.FailedChange == *shown
		onlyAnswers := !strings.Contains(f.Output, " ") // as `systemctl is-active` and `grep -q` do
		return isStop || isShown || onlyAnswers || f.Output == stop.Output || metDeadHost(ev, f)
	})
	if len(failures) == 0 {
		return nil
	}
	last := slices.MaxFunc(failures, func(a, b failure) int { return cmp.Compare(a.at, b.at) })
	return &last.FailedChange
}

// recentFailedSteps returns the failed commands and tasks that began shortly before end, and when that period began.
func recentFailedSteps(ev *harness.Evidence, end time.Duration) (failures []failure, since time.Duration) {
	steps := lists.Filter(ev.Steps, func(s harness.StepRecord) bool { return s.By != "" && s.Kind != harness.StepBlock && s.At <= end })
	slices.SortStableFunc(steps, func(a, b harness.StepRecord) int { return cmp.Compare(a.At, b.At) })

	changes := 0
	ranLater := map[[3]string]bool{}
	for _, s := range slices.Backward(steps) {
		command := [3]string{s.Host, commandOf(s), s.Input}
		f, failed := failureIn(ev, s)
		switch {
		case failed && s.Error == "" && !ranLater[command]:
			failures = append(failures, f)
		case !failed && !s.Looks:
			changes++
		}
		if changes > maxChangesBetween {
			return failures, s.At
		}
		ranLater[command] = true
	}
	return failures, 0
}

// failureIn returns the failure of a step, also if a pipeline in a command substitution has hidden its status.
func failureIn(ev *harness.Evidence, s harness.StepRecord) (_ failure, failed bool) {
	if s.Output.ExitCode == 0 {
		s.Output = harness.Output{Stderr: words.OwnError(commandOf(s), s.Output.Stdout+"\n"+s.Output.Stderr)}
		if s.Output.Stderr == "" {
			return failure{}, false
		}
	}
	return failureOfStep(ev, s), true
}

// beginOf returns when the command at which a recovery stopped began, or else when the recovery ended.
func beginOf(ev *harness.Evidence, stop Stop) time.Duration {
	if s := lists.Find(ev.Steps, func(s harness.StepRecord) bool { return s.Number == stop.Step }); s != nil && s.Kind != harness.StepRunbook {
		return s.At
	}
	for _, l := range slices.Backward(ev.FailedLines) {
		if l.Place == stop.Place {
			return l.At
		}
	}
	return ev.Marks[harness.ProcedureEnded]
}

// logDelay is how long after its request an entry of etcd's log may reach the drill.
const logDelay = 2 * time.Second

// rejectionDuring returns the last rejection between the beginning of the command at which a recovery stopped and the recovery's
// end, or nil.
func rejectionDuring(ev *harness.Evidence, stop Stop) *harness.Rejection {
	from := beginOf(ev, stop)
	for _, r := range slices.Backward(ev.Rejections) {
		if from <= r.At && r.At <= ev.Marks[harness.ProcedureEnded]+logDelay {
			return &r
		}
	}
	return nil
}
