package scenarios_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/runbooks"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestScenarios(t *testing.T) {
	if testing.Short() {
		t.Skip("drills are not short")
	}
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

// specDeadline bounds one spec: a drill's own deadlines are shorter.
const specDeadline = 5 * time.Minute

// early is for specs of a minute or about: when they are shuffled, these begin first, and
// none of them runs on alone after all others have ended.
const early = SpecPriority(1)

// slow are the controls and broken runbooks that are early: what has not recovered is
// waited for.
var slow = []string{"both-old-hosts-at-once", "one-failure-from-the-end", "task-not-launched", "etcd-old-member-left-running"}

func begins(name string) SpecPriority {
	if slices.Contains(slow, name) {
		return early
	}
	return 0
}

func TestListedControlsAndRunbooksExist(t *testing.T) {
	var names []string
	for _, c := range scenarios.Controls() {
		names = append(names, c.Name)
	}
	for _, r := range runbooks.Broken() {
		names = append(names, r.Name)
	}
	for _, r := range slices.Concat(runbooks.All(), runbooks.Slips()) {
		names = append(names, r.Name)
	}
	for _, name := range slices.Concat(slow, onContainers) {
		if !slices.Contains(names, name) {
			t.Errorf("there is no control or runbook %s", name)
		}
	}
}

var _ = Describe("scenario", func() {
	for _, rt := range runtimes() {
		for _, s := range scenarios.All() {
			It(s.Name+" holds on the "+rt.name+" runtime", labels("scenario", s.Name, rt, s), func(ctx SpecContext) {
				report := run(ctx, rt, s)
				Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
				Expect(report.Findings).NotTo(BeEmpty())
				// What a survivor had missed is shown as lost, and not merely unexamined.
				if slices.ContainsFunc(s.Premises, func(c harness.Check) bool { return c.Name() == check.SurvivorWasBehind{}.Name() }) {
					Expect(report.Loss).NotTo(BeNil())
					Expect(report.Loss.LostWrites).To(BeNumerically(">=", check.Behind), "%s", explain(report))
				}
				// What is promised of revisions, watchers and caches hangs on a loss.
				if s.Backups.Age > 0 && !slices.Contains(s.Promises, harness.Check(check.NothingLost{})) {
					Expect(report.Loss).NotTo(BeNil())
					Expect(report.Loss.LostWrites).To(BeNumerically(">", 0), "%s", explain(report))
				}
				// With a member that never connects, who asks for the members hangs too.
				if s.Name == "dcos-2-scale-up-crash" {
					Expect(report.Listed).NotTo(BeNil())
					Expect(report.Listed.Answered).To(BeFalse())
				}
				if rt.name == "process" {
					catchDoctored(report, s)
				}
			}, SpecTimeout(specDeadline))
		}
	}
})

var _ = Describe("refusal", func() {
	for _, s := range scenarios.Refusals() {
		It(s.Name+" refuses and changes nothing", labels("refusal", s.Name, runtimes()[0], s), func(ctx SpecContext) {
			report := run(ctx, runtimes()[0], s)
			Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		}, SpecTimeout(specDeadline))
	}
})

// seen drills, and once more where this machine had no time for it: that judges nothing.
func seen(drill func() reports.Report) reports.Report {
	report := drill()
	if report.Verdict == harness.Inconclusive && tooBusy(report) {
		AddReportEntry("drilled once more, because this machine was too busy", explain(report))
		report = drill()
	}
	reportCause(report)
	return report
}

// tooBusy reports whether the drill measured that this machine did not keep up.
func tooBusy(report reports.Report) bool {
	ev, done, err := drill.OpenEvidence(report.Directory)
	Expect(err).NotTo(HaveOccurred())
	Expect(done()).To(Succeed())
	return ev.Machine.GaveUp != "" || ev.Machine.Unfit != ""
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

func runOnce(ctx context.Context, rt place, s harness.Scenario, patience time.Duration) reports.Report {
	GinkgoHelper()
	return runWith(ctx, rt, s, drill.Options{Patience: patience})
}

func runWith(ctx context.Context, rt place, s harness.Scenario, o drill.Options) reports.Report {
	GinkgoHelper()
	rt.mustSupport(s)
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
