package stored

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// slowedUntilDeadline describes the other programs that may have made a runbook miss its deadline, or returns "". Their load is
// recorded if they take a quarter of the CPUs. That does not explain why a runbook stays at one line for a quarter of its time.
func slowedUntilDeadline(ev *harness.Evidence) string {
	p := ev.Procedure
	if p.OtherLoad == "" || longestWithoutProgress(ev) >= p.Within/4 {
		return ""
	}
	return p.OtherLoad + ", and the runbook was still making progress"
}

// longestWithoutProgress returns the longest time before the deadline in which a runbook reached no new line on any host.
func longestWithoutProgress(ev *harness.Evidence) (longest time.Duration) {
	type line struct {
		host, place string
		inSecondRun bool
	}
	began := ev.Marks[harness.ProcedureBegan]
	deadline := began + ev.Procedure.Within // an interrupted runbook has one deadline for both runs
	reached := []time.Duration{deadline}
	seen := map[line]bool{}
	for _, step := range ev.Steps {
		l := line{host: step.Host, place: cmp.Or(step.Place, step.Command)}
		l.inSecondRun = ev.Interruption != nil && step.At >= ev.Interruption.Again
		if step.By != "" && step.At < deadline && !seen[l] {
			seen[l] = true
			reached = append(reached, step.At)
		}
	}

	slices.Sort(reached)
	previous := began
	for _, at := range reached {
		longest = max(longest, at-previous)
		previous = at
	}
	return longest
}
