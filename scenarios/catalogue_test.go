package scenarios_test

import (
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// holds returns the case in which a scenario holds by its documented procedure.
func holds(kind string, s harness.Scenario, on ...place) drillCase {
	c := drillCase{kind: kind, name: s.Name, scenario: s, on: on, expect: expectHeld}
	c.run = func(ctx SpecContext, rt place) reports.Report {
		s := s
		s.Hazards = withoutTrials(s.Hazards, strings.Fields(liveCases[c.id()].violates))
		return run(ctx, rt, s)
	}
	return c
}

// withoutTrials returns the checks that need no trial, and the asserted ones.
func withoutTrials(checks []harness.Check, asserted []string) []harness.Check {
	return slices.DeleteFunc(slices.Clone(checks), func(c harness.Check) bool {
		return len(c.Needs()) > 0 && !slices.Contains(asserted, c.Name())
	})
}

func scenarioCases() (cases []drillCase) {
	for _, s := range scenarios.All() {
		cases = append(cases, holds("scenario", s, onProcesses, onContainers).expecting(func(report reports.Report) {
			expectHeld(report)
			Expect(report.Findings).NotTo(BeEmpty())
			expectLoss(report, s)
			expectReadsOfBothKinds(evidenceOf(GinkgoT(), report))
			expectRedundancyAfterTheLastStart(evidenceOf(GinkgoT(), report))
			// With a member that never connects, a request for the members hangs too.
			if s.Name == "dcos-2-scale-up-crash" {
				Expect(report.Listed).To(HaveField("Answered", false))
			}
			catchDoctored(report, s)
		}))
	}
	return cases
}

// expectLoss fails if a scenario must lose writes, and the report shows too few.
func expectLoss(report reports.Report, s harness.Scenario) {
	GinkgoHelper()
	// The writes that a survivor had missed are shown as lost, and not merely unexamined.
	if slices.ContainsFunc(s.Premises, func(c harness.Check) bool { return c.Name() == check.SurvivorWasBehind{}.Name() }) {
		Expect(report.Loss).To(HaveField("LostWrites", BeNumerically(">=", check.Behind)), "%s", explain(report))
	}
	// The promises about revisions, watchers and caches depend on a loss.
	if s.Backups.Age > 0 && !slices.Contains(s.Promises, harness.Check(check.NothingLost{})) {
		Expect(report.Loss).To(HaveField("LostWrites", BeNumerically(">", 0)), "%s", explain(report))
	}
}

// expectReadsOfBothKinds fails unless the ledger has linearizable and serializable reads, because different rules judge them.
func expectReadsOfBothKinds(ev *harness.Evidence) {
	GinkgoHelper()
	bySerializable := map[bool]int{}
	for o, err := range ev.Ledger.Operations() {
		Expect(err).NotTo(HaveOccurred())
		if o.Read != nil {
			bySerializable[o.Read.Serializable]++
		}
	}
	Expect(bySerializable).To(HaveLen(2))
}

func expectRedundancyAfterTheLastStart(ev *harness.Evidence) {
	GinkgoHelper()
	since, redundant := ev.At(harness.Redundant)
	for _, start := range ev.Starts {
		if redundant && slices.Contains(ev.Hosts, start.Host) && start.At < ev.Marks[harness.ProcedureEnded] {
			Expect(since).To(BeNumerically(">=", start.At), "redundant before etcd started on %s", start.Host)
		}
	}
}

// refusalCases have a procedure that refuses, and changes nothing.
func refusalCases() (cases []drillCase) {
	for _, s := range scenarios.Refusals() {
		cases = append(cases, holds("refusal", s, onProcesses))
	}
	return cases
}
