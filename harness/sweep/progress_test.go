package sweep

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Whoever waits for the rest hears of those that did not recover, beside the worst of
// those that did.
func TestKnownReportsUnrecoveredRuns(t *testing.T) {
	r := policy.Result{Runs: []policy.Run{
		{Verdict: harness.Held, RecoveryMS: new(int64(4200))},
		{Verdict: harness.Violated, Unrecovered: 140_000},
		{Verdict: harness.Violated, Unrecovered: 150_000, Unfit: []string{"busy"}},
	}}
	r.Policy.Targets.RTO = policy.Duration(5 * time.Minute)
	const want = "2 of 3 runs are usable; worst recovery 4.20 s (RTO: 5 min); 1 with no observed recovery; 2 did not pass"
	if got := summarizeRuns(r); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
