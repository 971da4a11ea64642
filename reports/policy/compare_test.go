package policy_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

const oneHour = policy.Duration(time.Hour)

// hourlySweep keeps 24 hourly snapshots of 1 MB. A backup takes 300 ms, and a recovery takes 20 s and moves two copies.
func hourlySweep(t *testing.T, change func([]policy.Run)) policy.Result {
	r := head(t)
	r.Policy.Interval = oneHour
	r.Policy.Retention = policy.Retention{Count: 24}
	r.Policy.Targets = policy.Targets{RTO: oneHour / 60, RPO: 25 * oneHour}
	r.Sweep.Sizes = []policy.Size{1}
	r.Sweep.Procedures = r.Sweep.Procedures[:1]
	r.Sweep.Runs = 3

	runs := all(r)
	for i := range runs {
		runs[i].DatabaseBytes = 1e6
		down(&runs[i], 20_000)
		runs[i].RecoveryMS = new(int64(20_000))
	}
	change(runs)
	return r.Assemble(runs)
}

func TestACheaperPolicyStoresLess(t *testing.T) {
	stored := map[string]int64{}
	for _, a := range hourlySweep(t, func([]policy.Run) {}).Alternatives {
		stored[a.Name] = a.Bytes
	}
	NewWithT(t).Expect(stored).To(Equal(map[string]int64{"as it is": 24e6, "cheaper": 13e6, "safer": 47e6, "daily": 2e6}))
}

func TestCompareCombinesIntervalsAndRetentions(t *testing.T) {
	g := NewWithT(t)
	c, err := hourlySweep(t, func([]policy.Run) {}).Compare(policy.Choices{
		Intervals: []policy.Duration{6 * oneHour, 48 * oneHour}, Retentions: []policy.Retention{{Count: 3}, {Age: 168 * oneHour}},
	})
	g.Expect(err).NotTo(HaveOccurred())

	type row struct {
		history, stored, loss, afterFailure int64
		rpo                                 harness.Verdict
	}
	var rows []row
	for _, a := range c.Policies {
		rows = append(rows, row{a.HistoryMS, a.Bytes, a.LossMS, a.LossAfterFailureMS, *a.RPO})
	}
	const h = 3_600_000
	g.Expect(rows).To(Equal([]row{
		{12 * h, 3e6, 6*h + 300, 12*h + 300, harness.Held},
		{168 * h, 29e6, 6*h + 300, 12*h + 300, harness.Held},
		{96 * h, 3e6, 48*h + 300, 96*h + 300, harness.Violated},
		{144 * h, 4e6, 48*h + 300, 96*h + 300, harness.Violated},
	}))
}

func TestCompareClaimsOnlyWhatTheSweepShows(t *testing.T) {
	for name, test := range map[string]struct {
		change      func([]policy.Run)
		speed, time int64
		rto, rpo    harness.Verdict
	}{
		"a fast link":            {func([]policy.Run) {}, 1e6, 36_000, harness.Held, harness.Held},
		"a slow link":            {func([]policy.Run) {}, 1e5, 180_000, harness.Violated, harness.Held},
		"unknown bytes":          {func(runs []policy.Run) { runs[0].Hosts = nil }, 1e6, 0, harness.Inconclusive, harness.Held},
		"an unfinished recovery": {func(runs []policy.Run) { *runs[0].RecoveryMS = 0 }, 1e6, 0, harness.Inconclusive, harness.Held},
		"too few runs":           {func(runs []policy.Run) { runs[0].Verdict = harness.Inconclusive }, 1e6, 36_000, harness.Inconclusive, harness.Inconclusive},
		"a stalled backup job":   {func(runs []policy.Run) { runs[0].Loss.AgeMS = 99_000 }, 1e6, 36_000, harness.Held, harness.Violated},
	} {
		g := NewWithT(t)
		c, err := hourlySweep(t, test.change).Compare(policy.Choices{Intervals: []policy.Duration{2 * oneHour}, LinkSpeed: test.speed})
		g.Expect(err).NotTo(HaveOccurred(), name)
		g.Expect(c.Restores[0].AtLinkSpeedMS).To(Equal(test.time), name)
		g.Expect(*c.Restores[0].RTO).To(Equal(test.rto), name)
		g.Expect(*c.Policies[0].RPO).To(Equal(test.rpo), name)
	}
}
