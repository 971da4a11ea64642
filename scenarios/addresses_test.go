package scenarios_test

import (
	"os/exec"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/reports"
)

func addressCases() (cases []drillCase) {
	disaster := named("addresses-changed")
	documented := func(ctx SpecContext) string { return runbookOf(ctx, "etcd-new-addresses") }
	cases = append(cases, byTeam(disaster.Name, documented), drillCase{
		kind: "disaster", name: disaster.Name, scenario: disaster, on: []place{onProcesses, onContainers},
		run: func(ctx SpecContext, rt place) reports.Report {
			return drillBy(ctx, rt, disaster.Name, documented(ctx))
		},
		expect: expectHeld,
	})

	const sample = "../../runbooks/real/new-addresses.sh"
	for _, c := range []realDrill{
		{name: "new addresses", cluster: "tls", runbook: sample},
		{name: "new addresses, and the data of the first node", cluster: "tls", runbook: sample, flags: "--arg db-1", catches: "nothing-lost"},
		{name: "new addresses ignored", cluster: "tls", runbook: "../../runbooks/real/do-nothing.sh", catches: "old-addresses-unused"},
		{name: "new addresses ignored in static Pods", cluster: "kubeadm", runbook: "do-nothing.sh", catches: "old-addresses-unused"},
	} {
		c.scenario = disaster.Name
		cases = append(cases, c.asCase())
	}
	return cases
}

// runbookOf returns the path of a new runbook with the scenario's documented procedure.
func runbookOf(ctx SpecContext, scenario string) string {
	GinkgoHelper()
	runbook := filepath.Join(GinkgoT().TempDir(), "runbook.sh")
	Expect(exec.CommandContext(ctx, command(), "runbook", "new", scenario, runbook).Run()).To(Succeed())
	return runbook
}
