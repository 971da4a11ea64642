package sweep

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// estimate describes how long the remaining tasks will take. For each task, it uses the mean duration of earlier runs with the
// same configuration or, failing that, the same data size.
func estimate(left []task, runs []policy.Run) string {
	var total time.Duration
	unknown := 0
	for _, t := range left {
		took, ok := mean(runs, func(r policy.Run) bool { return r.Point == t.Point })
		if !ok {
			took, ok = mean(runs, func(r policy.Run) bool { return r.Size == t.Size })
		}
		if !ok {
			unknown++
		}
		total += took
	}
	switch unknown {
	case 0:
		return "about " + words.Roughly(total)
	case len(left):
		return "no estimate yet"
	}
	return "more than " + words.Roughly(total) + " (some sizes have not been measured yet)"
}

// mean returns the mean duration of the matching runs, ignoring runs with an internal error. ok is false if there are none.
func mean(runs []policy.Run, these func(policy.Run) bool) (took time.Duration, ok bool) {
	var sum, n int64
	for _, r := range runs {
		if r.Broke == "" && these(r) {
			sum += r.Took
			n++
		}
	}
	return time.Duration(sum/max(n, 1)) * time.Millisecond, n > 0
}
