package reports_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestAnOlderMissOnABusyMachineIsAlsoAMissOfAShorterRTO(t *testing.T) {
	g := NewWithT(t)
	r := reports.Report{RTO: 20_000, Unfit: []string{"busy"}}
	r.Phases.Outage = 60_000
	r.Findings = []harness.Finding{{Check: "outage-within-limit", Verdict: harness.Violated}}
	g.Expect(r.Downtime().Judge(10 * time.Second)).To(Equal(harness.Violated))
	g.Expect(r.Downtime().Judge(20 * time.Second)).To(Equal(harness.Violated))
	g.Expect(r.Downtime().Judge(30 * time.Second)).To(Equal(harness.Inconclusive))

	r.Findings[0].Verdict = harness.Inconclusive
	g.Expect(r.Downtime().Judge(10 * time.Second)).To(Equal(harness.Inconclusive))
}
