package scenarios_test

import (
	"fmt"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

func expectVerdict(report reports.Report, want harness.Verdict) {
	GinkgoHelper()
	Expect(report.Verdict).To(Equal(want), "%s", explain(report))
}

func expectHeld(report reports.Report) {
	GinkgoHelper()
	expectVerdict(report, harness.Held)
}

// expectHistoryHeld is expectHeld for a case whose history is hard to judge. Its recording keeps the ledger.
func expectHistoryHeld(report reports.Report) {
	GinkgoHelper()
	expectHeld(report)
	expectFinding(report, "linearizable", harness.Held, "")
}

// expectFinding fails unless a check has this verdict, and says is a part of its detail.
func expectFinding(report reports.Report, check string, want harness.Verdict, says string) {
	GinkgoHelper()
	f := findingOf(report, check)
	Expect(f.Verdict).To(Equal(want), "%s: %s", check, explain(report))
	Expect(f.Detail).To(ContainSubstring(says), "%s", explain(report))
}

// findingOf returns the finding of a check, and fails if the drill did not have that check.
func findingOf(report reports.Report, check string) harness.Finding {
	GinkgoHelper()
	i := slices.IndexFunc(report.Findings, func(f harness.Finding) bool { return f.Check == check })
	Expect(i).NotTo(Equal(-1), "the drill has no check %s: %s", check, explain(report))
	return report.Findings[i]
}

// specOrBenchmark is the part of GinkgoT() and *testing.B that evidenceOf uses.
type specOrBenchmark interface {
	Helper()
	Fatal(...any)
	Cleanup(func())
}

// evidenceOf opens the evidence of a drill until the test ends.
func evidenceOf(t specOrBenchmark, report reports.Report) *harness.Evidence {
	t.Helper()
	ev, done, err := drill.OpenEvidence(report.Directory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = done() })
	return ev
}

// explain lists the findings that did not hold.
func explain(report reports.Report) string {
	text := fmt.Sprintf("%s ended %s in %s\n", report.Scenario, report.Verdict, report.Directory)
	held := func(f harness.Finding) bool { return f.Verdict == harness.Held }
	for _, f := range slices.DeleteFunc(slices.Clone(report.Findings), held) {
		text += fmt.Sprintf("  %-12s %-8s %-26s %s\n", f.Verdict, f.Kind, f.Check, f.Detail)
		for _, o := range f.Offending {
			text += "      " + o + "\n"
		}
	}
	return text
}
