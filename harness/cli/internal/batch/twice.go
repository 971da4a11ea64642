package batch

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Count returns the number of drills in jobs. A job with --twice produces two verdicts, so it counts as two drills.
func Count(jobs []Job) int {
	drills := len(jobs)
	for _, j := range jobs {
		if j.Options.Twice {
			drills++
		}
	}
	return drills
}

// Begun returns what Count would return for the jobs that produced these outcomes.
func Begun(outcomes []render.Outcome) (drills int) {
	for _, o := range outcomes {
		switch o.Report.Occurrence {
		case harness.FirstTime:
			drills += 2
		case "":
			drills++
		}
	}
	return drills
}

// reportKey identifies a report among those of one command.
type reportKey struct {
	drill    int
	isSecond bool
}

func keyOf(r reports.Report) reportKey {
	return reportKey{r.Batch.Drill, r.Occurrence == harness.SecondTime}
}

// secondTime returns the outcome of the second drill of a --twice job, or nil if no second drill is expected. If the first
// drill passed and the second report is missing, the outcome is an error.
func secondTime(have map[reportKey]reports.Report, drill int) []render.Outcome {
	if second, ok := have[reportKey{drill, true}]; ok {
		return []render.Outcome{OutcomeOf(second)}
	}
	first := have[reportKey{drill, false}]
	if first.Occurrence != harness.FirstTime || first.Verdict != harness.Held {
		return nil
	}
	missing := reports.Report{Batch: first.Batch, Occurrence: harness.SecondTime}
	return []render.Outcome{{Scenario: first.Scenario, Runtime: first.Runtime, Seed: first.Seed, Err: errNotGiven, Missing: true, Report: missing}}
}
