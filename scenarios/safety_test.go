package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// shortRestore holds, with the hazard that it catches.
var shortRestore = realDrill{
	name: "peer URL localhost", scenario: "data-lost", cluster: "kubeadm", runbook: "short-restore.md", flags: "--members 1 --on m1", catches: "peer-url-kept",
}

var _ = Describe("the safety of real hosts", func() {
	for _, c := range []realDrill{
		{name: "no restart", scenario: "data-lost", runbook: "forgotten-drop-in.sh", flags: "--members 1 --on each", says: "unit:Restart was on-failure and is no"},
		{name: "readable keys", scenario: "certificates-expired", runbook: "readable-keys.sh", says: "every user of the host can read this private key"},
		{name: "firewall rule left", scenario: "quorum-lost", runbook: "fence-clients.sh", flags: "--arg m1 --arg m2", says: "on m3, firewall was absent"},
	} {
		c.cluster, c.catches = "systemd", "as-safe-as-before"
		c.declare()
	}

	c, rt := shortRestore, runtimes()[1]
	It(c.name+": a hazard with one member", labels("real", c.name, rt, named(c.scenario)), func(ctx SpecContext) {
		rt.mustSupport(named(c.scenario))
		report, _ := drillAsUser(ctx, c.arguments()...)
		Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		Expect(verdictOf(report, c.catches)).To(Equal(harness.Violated), "%s", explain(report))
		Expect(detailOf(report, c.catches)).To(ContainSubstring("--initial-advertise-peer-urls http://m1:2380"))
	}, SpecTimeout(3*specDeadline))
})
