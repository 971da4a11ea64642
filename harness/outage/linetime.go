package outage

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ByLine returns each line's part of the gaps in service. Lines that run at the same time share that time equally, so the
// parts never add up to more than the outage. It returns nil for older evidence, which does not say when a line ran.
func ByLine(runbook harness.RunbookRecord, gaps []harness.Period) []time.Duration {
	if len(runbook.Periods) != len(runbook.Times) {
		return nil
	}

	type change struct {
		at    time.Duration
		line  int
		delta int // 1 if the line starts, and -1 if it ends
	}
	var changes []change
	for i, periods := range runbook.Periods {
		for _, p := range periods {
			changes = append(changes, change{p.From, i, 1}, change{p.To, i, -1})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })

	parts := make([]time.Duration, len(runbook.Times))
	running := map[int]int{}
	var since time.Duration
	for _, c := range changes {
		for line := range running {
			parts[line] += overlap(gaps, since, c.at) / time.Duration(len(running))
		}
		since = c.at
		running[c.line] += c.delta
		if running[c.line] == 0 {
			delete(running, c.line)
		}
	}
	return parts
}

func overlap(gaps []harness.Period, from, to time.Duration) (total time.Duration) {
	for _, gap := range gaps {
		total += max(0, min(gap.To, to)-max(gap.From, from))
	}
	return total
}
