package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// twiceCases are drills with --twice. Their report is that of the second time.
func twiceCases() (cases []drillCase) {
	for _, d := range []realDrill{
		{name: "works once", scenario: "data-lost", cluster: "systemd", runbook: "works-once.sh", catches: "procedure-completed", says: "not empty"},
	} {
		d.flags += " --twice"
		c := d.asCase().expecting(func(report reports.Report) {
			Expect(report.Occurrence).To(Equal(harness.SecondTime), "%s", explain(report))
			Expect(evidenceOf(GinkgoT(), report).DatasetBefore.Keys).To(BeNumerically(">", 200), "the preloaded keys, and those of the first time")
			d.expect(report)
		})
		c.kind = "twice"
		cases = append(cases, c)
	}
	return cases
}
