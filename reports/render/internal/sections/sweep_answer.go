package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// sweepAnswer says how long a restore takes, how much can be lost, and whether the targets are met.
func sweepAnswer(r policy.Result) string {
	answer := applicationSentences("At worst, the", r.Applications) + restoreAnswer(r) + ", and " + lossAnswer(r)
	if verdicts := targetsAnswer(r); verdicts != "" {
		answer += ": " + verdicts + "."
	} else {
		answer += ". No RTO or RPO is set."
	}
	return strings.Join(append([]string{answer}, sweepCaveats(r)...), " ")
}

// restoreAnswer describes the slowest run. It gives no time if a run did not recover, because that run has none.
func restoreAnswer(r policy.Result) string {
	counted := lists.Filter(r.RequestedRuns(), policy.Run.Counts)
	if len(counted) == 0 {
		return excludedAnswer(r)
	}
	if n := lists.Count(counted, func(run policy.Run) bool { return run.RecoveryTime() == 0 }); n > 0 {
		return fmt.Sprintf("No recovery was observed in %d of %s", n, words.Count(len(counted), "counted run"))
	}
	return slowestAnswer(counted)
}

func slowestAnswer(runs []policy.Run) string {
	slowest := slices.MaxFunc(runs, func(a, b policy.Run) int { return cmp.Compare(a.RecoveryTime(), b.RecoveryTime()) })
	return fmt.Sprintf("A restore of %s took up to %s", slowest.Size, longDuration(slowest.RecoveryTime()))
}

// excludedAnswer describes the slowest run of a sweep in which none counts.
func excludedAnswer(r policy.Result) string {
	timed := lists.Filter(r.RequestedRuns(), func(run policy.Run) bool { return run.RecoveryTime() > 0 })
	if len(timed) == 0 {
		return "No restore was measured"
	}
	return slowestAnswer(timed) + excludedMark
}

// excludedMark follows the time of a run that the statistics exclude.
const excludedMark = " (unreliable)"

// worstRecoveryTime returns the longest recovery time of the counted runs, or 0 if one of them has none.
func worstRecoveryTime(r policy.Result) int64 {
	times := lists.Map(lists.Filter(r.RequestedRuns(), policy.Run.Counts), policy.Run.RecoveryTime)
	if len(times) == 0 || slices.Contains(times, 0) {
		return 0
	}
	return slices.Max(times)
}

// lossAnswer gives the loss at the policy's real interval, unless a run contradicts that computation.
func lossAnswer(r policy.Result) string {
	if n := lostTooMuch(r); n > 0 {
		return words.Count(n, "run") + " lost more than expected"
	}
	ms := r.PossibleLoss(0)
	if ms == 0 {
		return "the possible data loss is unknown"
	}
	writes := "writes"
	if len(r.Applications) > 0 {
		writes = "etcd's writes"
	}
	return "the policy can lose " + longDuration(ms) + " of " + writes + " (computed)"
}

// lostTooMuch returns the number of runs that lost more than their interval allows.
func lostTooMuch(r policy.Result) int {
	return lists.Count(r.Runs, func(run policy.Run) bool { return run.Loss != nil && run.Loss.Exceeded() })
}

// targetNamed returns the verdict on a target, or nil if the sweep has no such target.
func targetNamed(r policy.Result, name string) *policy.Verdict {
	return lists.Find(r.Targets, func(t policy.Verdict) bool { return t.Target == name })
}

// targetsAnswer gives the verdicts on the RTO and the RPO, the worst first.
func targetsAnswer(r policy.Result) string {
	var clauses []string
	add := func(verdict harness.Verdict, outcome string) {
		var names []string
		for _, t := range r.Targets {
			if t.Verdict == verdict && (t.Target == policy.TargetRTO || t.Target == policy.TargetRPO) {
				names = append(names, "the "+strings.ToUpper(t.Target)+" of "+span(time.Duration(t.Wanted)*time.Millisecond))
			}
		}
		if len(names) == 1 {
			clauses = append(clauses, names[0]+" is "+outcome)
		} else if len(names) > 1 {
			clauses = append(clauses, strings.Join(names, " and ")+" are "+outcome)
		}
	}
	add(harness.Violated, "missed")
	add(harness.Inconclusive, "not proven")
	add(harness.Held, "met")
	return strings.Join(clauses, ", and ")
}

// sweepCaveats returns a sentence for each fact that limits the answer.
func sweepCaveats(r policy.Result) (caveats []string) {
	if caveat := intervalCaveat(r); caveat != "" {
		caveats = append(caveats, caveat)
	}
	made := lists.Filter(r.Runs, func(run policy.Run) bool { return run.Broke == "" })
	if n := lists.Count(made, func(run policy.Run) bool { return run.Verdict != harness.Held }); n > 0 {
		caveats = append(caveats, fmt.Sprintf("%d of %s did not pass.", n, words.Count(len(made), "drill")))
	}
	if n := len(made) - lists.Count(made, policy.Run.Counts); n > 0 {
		caveats = append(caveats, "The statistics exclude "+words.Count(n, "run")+".")
	}
	switch {
	case !r.Finished:
		caveats = append(caveats, "The sweep is not finished.")
	case r.Sweep.Runs < policy.MinRuns && r.Verdict() == harness.Inconclusive:
		caveats = append(caveats, fmt.Sprintf("A verdict requires %d drills per database size, but this sweep has %d.", policy.MinRuns, r.Sweep.Runs))
	case len(r.Untried) > 0:
		caveats = append(caveats, "Not every procedure was tested with every cluster size.")
	}
	return caveats
}

// intervalCaveat returns a sentence if the user's backup job does not confirm the policy's interval, and otherwise "".
func intervalCaveat(r policy.Result) string {
	interval := "The policy's interval of " + r.Policy.Interval.Words()
	schedule := targetNamed(r, policy.TargetSchedule)
	switch {
	case schedule == nil && r.HasUserJob():
		return interval + " was not checked, because the backup job has no schedule."
	case schedule == nil, schedule.Verdict == harness.Held:
		return ""
	case schedule.Verdict == harness.Inconclusive:
		return interval + " was not checked, because the schedule of the backup job could not be read."
	}
	return interval + " contradicts the schedule of the backup job."
}
