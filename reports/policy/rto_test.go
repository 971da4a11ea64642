package policy_test

import (
	"bytes"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestASweepJudgesTheRTOAsItsDrillWould(t *testing.T) {
	busy := func(delay *int64) func(*reports.Report) {
		return func(r *reports.Report) { r.Unfit, r.Delay = []string{"busy"}, delay }
	}
	for name, c := range map[string]struct {
		change func(*reports.Report)
		want   harness.Verdict
	}{
		"a second outage":              {func(*reports.Report) {}, harness.Violated},
		"a second outage without end":  {func(r *reports.Report) { r.OutageOpen = true }, harness.Violated},
		"a short outage without end":   {func(r *reports.Report) { r.OutageOpen, r.Phases.Outage = true, 9000 }, harness.Inconclusive},
		"overhead explains the excess": {func(r *reports.Report) { r.Phases.OutageOwn = 10_000 }, harness.Held},
		"overhead explains less":       {func(r *reports.Report) { r.Phases.OutageOwn = 9999 }, harness.Violated},
		"load explains the excess":     {busy(new(int64(10_000))), harness.Inconclusive},
		"load explains less":           {busy(new(int64(9999))), harness.Violated},
		"load of unknown extent":       {busy(nil), harness.Inconclusive},
		"a preparation that is not overhead": {func(r *reports.Report) {
			r.Moments = map[string]int64{string(harness.Detected): 1000, string(harness.ProcedureBegan): 12_000}
		}, harness.Violated},
	} {
		g := NewWithT(t)
		report := drilled()
		report.Cluster = "systemd"
		report.Phases.Recovered = 15_000
		report.Phases.Outage = 130_000
		c.change(&report)
		g.Expect(report.Downtime().Judge(2*time.Minute)).To(Equal(c.want), name)

		runs := all(head(t))
		runs[4] = nightly(t).NewRun(runs[4].Point, runs[4].Number, report, 0)
		g.Expect(target(t, head(t).Assemble(runs), policy.TargetRTO).Verdict).To(Equal(c.want), name)
	}
}

func TestAStoredPassWithASecondOutageIsJudgedAgain(t *testing.T) {
	g := NewWithT(t)
	r := head(t).Assemble(all(head(t)))
	r.Runs[4].Phases[policy.Outage] = 130_000
	var stored bytes.Buffer
	g.Expect(r.Encode(&stored)).To(Succeed())

	opened, err := policy.Decode(stored.Bytes())
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(opened.Verdict()).To(Equal(harness.Violated))
}
