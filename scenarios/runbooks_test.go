package scenarios_test

import (
	"path/filepath"
	"slices"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/runbooks"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// byRunbook returns the case in which a sample runbook recovers its scenario.
func byRunbook(kind string, r runbooks.Runbook) drillCase {
	return drillCase{
		kind: kind, name: r.Name, scenario: named(r.Scenario), on: plainHosts(slices.Contains(containerRunbooks, r.Name)),
		run: func(ctx SpecContext, rt place) reports.Report {
			file, err := r.Write(filepath.Join(GinkgoT().TempDir(), "runbooks"))
			Expect(err).NotTo(HaveOccurred())
			return drillBy(ctx, rt, r.Scenario, file)
		},
		expect: expectHeld,
	}
}

// drillBy runs a scenario by a runbook on a runtime's own hosts.
func drillBy(ctx SpecContext, rt place, scenario, runbook string) reports.Report {
	GinkgoHelper()
	rt.must(ctx) // or skip
	return drillAsUser(ctx, scenario, "--runbook", runbook, "--allow-unsafe-runbook", "--runtime", rt.name)
}

func runbookCases() (cases []drillCase) {
	for _, r := range runbooks.All() {
		cases = append(cases, byRunbook("runbook", r))
	}
	for _, r := range runbooks.Broken() {
		cases = append(cases, byRunbook("runbook", r).expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			expectFinding(report, r.Catches, harness.Violated, "")
			expectFinding(report, "procedure-completed", harness.Held, "")
		}))
	}
	return cases
}

// containerRunbooks are the runbooks that run on containers too: one that rebuilds from a
// survivor, one that restores on new hosts, and the slips that are about what a container
// does in its own way: what it mounts, what goes on on it, and how it is powered off.
var containerRunbooks = []string{"kubeadm", "rke", "copy-kept-beside-the-manifest", "data-dir-without-a-volume", "stops-etcd-later-on-the-host", "powers-a-host-off-later"}

// slipCases have one slip each, or one liberty, in a runbook that works.
func slipCases() (cases []drillCase) {
	for _, r := range runbooks.Slips() {
		if r.Catches == "" {
			cases = append(cases, byRunbook("slip", r).expecting(expectHistoryHeld))
			continue
		}
		ofDrill, ofCheck := harness.Held, harness.Violated
		if r.Unseen {
			ofCheck = harness.Inconclusive
		}
		if !r.Hazard {
			ofDrill = ofCheck
		}
		cases = append(cases, byRunbook("slip", r).expecting(func(report reports.Report) {
			expectVerdict(report, ofDrill)
			expectFinding(report, r.Catches, ofCheck, r.Says)
		}))
	}
	return cases
}

func TestRunbooksForContainersExist(t *testing.T) {
	all := slices.Concat(runbooks.All(), runbooks.Slips())
	for _, name := range containerRunbooks {
		if !slices.ContainsFunc(all, func(r runbooks.Runbook) bool { return r.Name == name }) {
			t.Errorf("there is no runbook %s", name)
		}
	}
}
