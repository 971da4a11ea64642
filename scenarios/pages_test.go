package scenarios_test

import (
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func pageCases() []drillCase {
	const (
		disaster  = "data-lost"
		completed = "procedure-completed"
		testdata  = "../../../scenarios/testdata/"
		alone     = "--members 1 --on m1"
	)
	cases := casesOf([]realDrill{
		{name: "star behind sudo", scenario: disaster, cluster: "kubeadm", runbook: "sudo-star.md", flags: alone, catches: completed, says: "not empty"},
		{name: "state of the shells", scenario: disaster, cluster: "systemd", runbook: testdata + "shells.md", flags: alone + " --input one --input two",
			catches: completed, says: "shells.md:50, called from shells.md:52"},
		{name: "a terminal for each host", scenario: disaster, cluster: "systemd", runbook: testdata + "terminals.md", flags: "--follow-text"},
		{name: "never healthy", scenario: disaster, cluster: "systemd", runbook: testdata + "never-healthy.md", flags: alone,
			catches: completed, says: "never-healthy.md:5"},
	}...)

	editor := realDrill{name: "an editor", scenario: disaster, cluster: "systemd", runbook: testdata + "editor.md", flags: alone}
	cases = append(cases, editor.asCase().expecting(func(report reports.Report) {
		expectVerdict(report, harness.Inconclusive)
		Expect(explain(report)).To(ContainSubstring("an answer for vi"))
	}))

	asTyped := realDrill{name: "page as typed", scenario: disaster, cluster: "systemd", runbook: "as-typed.md", flags: "--members 1"}
	return append(cases, asTyped.asCase().expecting(func(report reports.Report) {
		expectHeld(report)
		Expect(report.Runbook.Tolerated).To(HaveExactElements(
			HaveField("Place", "as-typed.md:8"), HaveField("Reason", "exit status 3"), HaveField("Host", "m1"),
		))
	}))
}
