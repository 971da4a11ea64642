package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

var _ = Describe("pages on real hosts", func() {
	const disaster, completed = "data-lost", "procedure-completed"
	realDrill{
		name: "star behind sudo", scenario: disaster, cluster: "kubeadm", runbook: "sudo-star.md", flags: "--members 1 --on m1",
		catches: completed, says: "not empty",
	}.declare()
	realDrill{
		name: "state of the shells", scenario: disaster, cluster: "systemd", runbook: "../../../scenarios/testdata/shells.md",
		flags: "--members 1 --on m1 --input one --input two", catches: completed, says: "shells.md:50, called from shells.md:52",
	}.declare()
	realDrill{
		name: "a terminal for each host", scenario: disaster, cluster: "systemd", runbook: "../../../scenarios/testdata/terminals.md", flags: "--follow-text",
	}.declare()
	realDrill{
		name: "never healthy", scenario: disaster, cluster: "systemd", runbook: "../../../scenarios/testdata/never-healthy.md",
		flags: "--members 1 --on m1", catches: completed, says: "never-healthy.md:5",
	}.declare()

	editor := realDrill{name: "an editor", scenario: disaster, cluster: "systemd", runbook: "../../../scenarios/testdata/editor.md", flags: "--members 1 --on m1"}
	It(editor.name, labels("real", editor.name, runtimes()[1], named(disaster)), func(ctx SpecContext) {
		runtimes()[1].mustSupport(named(disaster))
		report, _ := drillAsUser(ctx, editor.arguments()...)
		Expect(report.Verdict).To(Equal(harness.Inconclusive), "%s", explain(report))
		Expect(explain(report)).To(ContainSubstring("an answer for vi"))
	}, SpecTimeout(3*specDeadline))

	asTyped := realDrill{name: "logins, looks and a test of health", scenario: disaster, cluster: "systemd", runbook: "as-typed.md", flags: "--members 1"}
	It(asTyped.name, labels("real", asTyped.name, runtimes()[1], named(disaster)), func(ctx SpecContext) {
		runtimes()[1].mustSupport(named(disaster))
		report, _ := drillAsUser(ctx, asTyped.arguments()...)
		Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		Expect(report.Runbook.Tolerated).To(HaveExactElements(
			HaveField("Place", "as-typed.md:8"), HaveField("Reason", "exit status 3"), HaveField("Host", "m1"),
		))
	}, SpecTimeout(3*specDeadline))
})
