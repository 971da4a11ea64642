package policy_test

import (
	"bytes"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestASweepJudgesItsApplications(t *testing.T) {
	records := func(r reports.Records) reports.Application { return reports.Application{Records: &r} }
	for name, c := range map[string]struct {
		app    reports.Application
		isBusy bool
		target string
		want   harness.Verdict
	}{
		"a short outage":             {reports.Application{Outage: 120_000}, false, policy.TargetRTO, harness.Held},
		"a long outage":              {reports.Application{Outage: 120_001}, false, policy.TargetRTO, harness.Violated},
		"overhead explains it":       {reports.Application{Outage: 130_000, OutageOwn: 10_000}, false, policy.TargetRTO, harness.Held},
		"load explains it":           {reports.Application{Outage: 130_000, Delay: 10_000}, false, policy.TargetRTO, harness.Inconclusive},
		"no recovery":                {reports.Application{Outage: 9000, OutageOpen: true}, false, policy.TargetRTO, harness.Inconclusive},
		"unseen for a short time":    {reports.Application{Outage: 9000, Unseen: 9000}, false, policy.TargetRTO, harness.Held},
		"unseen for too long":        {reports.Application{Outage: 9000, Unseen: 120_000}, false, policy.TargetRTO, harness.Inconclusive},
		"no lost record":             {records(reports.Records{Acked: 9}), false, policy.TargetRecords, harness.Held},
		"a lost record":              {records(reports.Records{Acked: 9, Lost: 1}), false, policy.TargetRecords, harness.Violated},
		"a loss in an excluded run":  {records(reports.Records{Acked: 9, Lost: 1}), true, policy.TargetRecords, harness.Violated},
		"an allowed loss":            {records(reports.Records{Acked: 9, Lost: 2, Allowed: 2}), false, policy.TargetRecords, harness.Held},
		"more than the allowed loss": {records(reports.Records{Acked: 9, Lost: 3, Allowed: 2}), false, policy.TargetRecords, harness.Violated},
		"records that are unknown":   {records(reports.Records{Unknown: "no list"}), false, policy.TargetRecords, harness.Inconclusive},
	} {
		g := NewWithT(t)
		report := drilled()
		c.app.Name = "orders"
		report.Applications = []reports.Application{c.app}
		runs := all(head(t))
		runs[4].Applications = nightly(t).NewRun(runs[4].Point, runs[4].Number, report, 0).Applications
		if c.isBusy {
			runs[4].Unfit = []string{"busy"}
		}

		var stored bytes.Buffer
		g.Expect(head(t).Assemble(runs).Encode(&stored)).To(Succeed())
		sweep, err := policy.Decode(stored.Bytes())
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(target(t, sweep, c.target).Verdict).To(Equal(c.want), name)
		g.Expect(sweep.Verdict()).To(Equal(c.want), name)
	}
}
