package scenarios_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestScenarios(t *testing.T) {
	RegisterFailHandler(Fail)
	RunSpecs(t, "scenarios and controls")
}

// Ginkgo's summary names the failed specs without their reasons, and a CI system may show only the end of a log.
var _ = ReportAfterSuite("reasons of the failures", func(suite Report) {
	for _, spec := range suite.SpecReports {
		if spec.Failed() {
			fmt.Printf("\n%s: %.1500s\n", spec.LeafNodeText, strings.Join(strings.Fields(spec.Failure.Message), " "))
		}
	}
})

// specTimeout bounds one spec, which may have to build images. A drill's own deadlines are shorter.
const specTimeout = 20 * time.Minute

// seen drills, and once more where this machine had no time for it: that judges nothing.
func seen(drill func() reports.Report) reports.Report {
	report := drill()
	if mayOweItsVerdictToTheMachine(report) {
		AddReportEntry(needs.Repeated, explain(report))
		report = drill()
	}
	reportCause(report)
	return report
}

// mayOweItsVerdictToTheMachine reports whether a drill on a busy machine is inconclusive, or is violated only because its stalls
// fell into other times. Shorter delays, which excuse nothing, are frequent on such a machine.
func mayOweItsVerdictToTheMachine(report reports.Report) bool {
	if report.Verdict != harness.Violated {
		return report.Verdict == harness.Inconclusive && tooBusy(report)
	}
	ev := evidenceOf(GinkgoT(), report)
	if ev.Machine.Unfit == "" {
		return false
	}
	ev.Machine.Stalls = nil
	for i := range ev.Machine.BusyPeriods {
		ev.Machine.BusyPeriods[i].Disk = false
	}
	withoutTimes, err := drill.Judge(ev)
	Expect(err).NotTo(HaveOccurred())
	return withoutTimes.Verdict == harness.Inconclusive
}

// tooBusy reports whether the drill measured that this machine did not keep up.
func tooBusy(report reports.Report) bool {
	ev := evidenceOf(GinkgoT(), report)
	return ev.Machine.GaveUp != "" || ev.Machine.Unfit != "" || len(ev.Machine.BusyPeriods) > 0 && len(report.Lacks) == 0
}

// run runs one drill with a small preloaded dataset, in a directory of its own.
func run(ctx context.Context, rt place, s harness.Scenario) reports.Report {
	GinkgoHelper()
	return seen(func() reports.Report { return runOnce(ctx, rt, s, 0) })
}

// runBroken is run for a recovery that leaves something broken, which would be waited
// for in vain.
func runBroken(ctx context.Context, rt place, s harness.Scenario) reports.Report {
	GinkgoHelper()
	return seen(func() reports.Report { return runOnce(ctx, rt, s, 10*time.Second) })
}

func runOnce(ctx context.Context, rt place, s harness.Scenario, timeout time.Duration) reports.Report {
	GinkgoHelper()
	return runWith(ctx, rt, s, drill.Options{Patience: timeout})
}

func runWith(ctx context.Context, rt place, s harness.Scenario, o drill.Options) reports.Report {
	GinkgoHelper()
	o.Seed, o.Out, o.PreloadKeys, o.Version = GinkgoRandomSeed(), runsDir(), 200, "test"
	o.Progress = func(e harness.Event) {
		fmt.Fprintf(GinkgoWriter, "%8.3fs %-8s %-4s %s\n", e.At.Seconds(), e.Kind, e.Host, e.Text)
	}
	report, err := drill.Run(ctx, rt.must(ctx), s, o)
	Expect(err).NotTo(HaveOccurred())
	if text, err := os.ReadFile(report.Directory + "/transcript.txt"); err == nil {
		_, _ = GinkgoWriter.Write(text)
	}
	return report
}
