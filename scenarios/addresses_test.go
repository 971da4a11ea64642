package scenarios_test

import (
	"os/exec"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

var _ = Describe("addresses-changed", func() {
	disaster := named("addresses-changed")
	for _, rt := range runtimes() {
		It("holds with the runbook of etcd-new-addresses on "+rt.name, labels("disaster", disaster.Name, rt, disaster), func(ctx SpecContext) {
			rt.must(ctx)
			report, _ := drillAsUser(ctx, disaster.Name, "--runbook", runbookOf(ctx, "etcd-new-addresses"), "--runtime", rt.name)
			Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		}, SpecTimeout(specDeadline))
	}

	It("is recovered by a team", labels("gameday", disaster.Name, runtimes()[0], disaster), func(ctx SpecContext) {
		teamRecovers(ctx, disaster.Name, runbookOf(ctx, "etcd-new-addresses"))
	}, SpecTimeout(2*specDeadline))

	const sample = "../../runbooks/real/new-addresses.sh"
	for _, c := range []realDrill{
		{name: "new addresses", cluster: "tls", runbook: sample},
		{name: "new addresses, and the data of the first node", cluster: "tls", runbook: sample, flags: "--arg db-1", catches: "nothing-lost"},
		{name: "new addresses ignored", cluster: "tls", runbook: "../../runbooks/real/do-nothing.sh", catches: "old-addresses-unused"},
		{name: "new addresses ignored", cluster: "kubeadm", runbook: "do-nothing.sh", catches: "old-addresses-unused"},
	} {
		c.scenario = disaster.Name
		c.declare()
	}
})

// runbookOf returns the path of a new runbook with the scenario's documented procedure.
func runbookOf(ctx SpecContext, scenario string) string {
	GinkgoHelper()
	runbook := filepath.Join(GinkgoT().TempDir(), "runbook.sh")
	Expect(exec.CommandContext(ctx, command, "runbook", "new", scenario, runbook).Run()).To(Succeed())
	return runbook
}
