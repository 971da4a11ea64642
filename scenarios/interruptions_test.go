package scenarios_test

import (
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// interruptionCases have a sound runbook, and an interruption at a step that it has, or does not have.
func interruptionCases() []drillCase {
	caseOf := func(name, step string, expect func(reports.Report)) drillCase {
		c := onOneMember("refuses.sh", "--interrupt "+step).expecting(expect)
		c.kind = "interruption"
		c.name = name
		return c
	}
	return []drillCase{
		caseOf("converges", "2", func(report reports.Report) {
			expectHeld(report)
			Expect(report.Interruption.Outcome).To(Equal(reports.Converges))
		}),
		caseOf("never happens", "40", func(report reports.Report) {
			expectVerdict(report, harness.Inconclusive)
			expectFinding(report, "procedure-completed", harness.Inconclusive, "ended before step 40")
		}),
	}
}
