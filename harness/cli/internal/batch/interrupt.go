package batch

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// longStep is the minimum duration of a step that is also interrupted halfway through.
const longStep = 100 * time.Millisecond

// InterruptEach reruns each job that passed, once per point at which its recovery can be interrupted. It returns the outcomes
// and the number of planned drills.
func (r Runner) InterruptEach(ctx context.Context, jobs []Job, outcomes []render.Outcome, validate func(harness.Scenario, drill.Options) error) ([]render.Outcome, int) {
	var each []Job
	for i, o := range outcomes {
		if !r.shouldRerun(o, "is not tested with interruptions") {
			continue
		}
		for _, at := range interruptions(o.Report) {
			if j := jobs[i].interrupted(at); validate(j.Scenario, j.Options) == nil { // only a command on a host can be stopped halfway
				each = append(each, j)
			}
		}
	}

	var kept []render.Outcome
	planned := 0
	for first := true; len(each) > 0; first = false {
		planned += len(each)
		var again []Job
		for i, o := range r.Run(ctx, numbered(each, 1, Shard{})...) {
			// If the outcome is unknown, the step may have finished before the interruption. Retry with an earlier
			// interruption.
			notSeen := o.Err == nil && o.Report.Interruption != nil && o.Report.Interruption.Outcome == reports.NotSeen
			replaced := cameTooLate(o) && each[i].Options.Interrupt.After > time.Millisecond
			if replaced || (first && notSeen) {
				again = append(again, each[i].sooner())
			}
			if replaced {
				planned--
				r.Journal.forget(o)
			} else {
				kept = append(kept, o)
			}
		}
		each = again
	}
	return kept, planned
}

// sooner returns a job that is interrupted after a quarter of the time, but still within its step.
func (j Job) sooner() Job {
	if after := j.Options.Interrupt.After; after > 0 {
		j.Options.Interrupt.After = max((after / 4).Round(time.Millisecond), time.Millisecond)
	}
	return j
}

// cameTooLate reports whether a drill is inconclusive only because the step finished before the interruption. firedrill chose
// that timing itself, so such a drill is replaced by a retry with an earlier interruption.
func cameTooLate(o render.Outcome) bool {
	r := o.Report
	if i := r.Interruption; i == nil || i.After == 0 || i.At == 0 || r.Verdict != harness.Inconclusive || r.Procedure.Outcome != "completed" {
		return false
	}
	return !slices.ContainsFunc(r.Findings, func(f harness.Finding) bool {
		counts := f.Kind == harness.Premise || f.CountsAsPromise(r.Strict)
		return counts && f.Verdict != harness.Held && f.Check != check.ProcedureCompleted{}.Name()
	})
}

// shouldRerun reports whether a drill should be rerun with interruptions or complications. If not, it prints the reason.
func (r Runner) shouldRerun(first render.Outcome, spared string) bool {
	switch {
	case first.Err != nil || first.Report.Verdict != harness.Held:
		r.Console.Say("%s %s, because the drill did not pass without them", first.Scenario, spared)
	case first.Report.Procedure.Outcome == "refused":
		r.Console.Say("%s %s, because its procedure aborts before making any change", first.Scenario, spared)
	default:
		return true
	}
	return false
}

func (j Job) interrupted(at harness.Interruption) Job {
	j.Options.Interrupt = at
	return j
}

// Foreseen returns the jobs of InterruptEach that are known in advance. That excludes interruptions of a user's runbook and
// interruptions during a step.
func Foreseen(jobs []Job) (each []Job) {
	for _, j := range jobs {
		sc := j.Scenario.WithMembers(j.Options.Members)
		if sc.Recover == nil {
			continue
		}
		steps, err := sc.Recover.Steps(sc.Given.Hosts())
		if err != nil {
			continue // validation reports it
		}
		for n, step := range steps {
			if _, own := step.Do.(harness.Executable); own {
				continue
			}
			each = append(each, j.interrupted(harness.Interruption{Step: n + 1}))
			if !step.On.IsZero() {
				each = append(each, j.interrupted(harness.Interruption{Step: n + 1, Power: true}))
			}
		}
	}
	return each
}

// interruptions returns the points at which to interrupt a completed recovery: after each step, and halfway through a long
// step, each with and without a power failure. The commands of a runbook are identified by the numbers in Step.Change.
func interruptions(r reports.Report) (all []harness.Interruption) {
	ofRunbook := slices.ContainsFunc(r.Steps, func(s reports.Step) bool { return s.By != "" })
	var last reports.Step
	number := 0
	for _, s := range r.Steps {
		if ofRunbook {
			if s.Change <= number { // read-only, repeated, or the same command on another host
				continue
			}
			number = s.Change
		} else {
			number = s.Number
			if number == last.Number {
				continue // the same step on another host
			}
		}
		last = s
		long := took(r.Steps, s)
		for _, power := range []bool{false, true} {
			if power && s.Host == "" {
				continue
			}
			all = append(all, harness.Interruption{Step: number, Power: power})
			if long >= longStep && s.Attempts == 1 {
				all = append(all, harness.Interruption{Step: number, Power: power, After: (long / 2).Round(10 * time.Millisecond)})
			}
		}
	}
	return all
}

// took returns how long a step took on all its hosts.
func took(steps []reports.Step, one reports.Step) time.Duration {
	var end int64
	for _, s := range steps {
		if s.Number == one.Number {
			end = max(end, s.At+s.Took)
		}
	}
	return time.Duration(end-one.At) * time.Millisecond
}
