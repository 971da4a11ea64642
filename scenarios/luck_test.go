package scenarios_test

import (
	"cmp"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

var luckHazards = []string{"backups-spread", "stopped-before-restore", "wiped-members-replaced", "backups-continue", "bump-covers-interval"}

// expectNoLuck fails unless each hazard of luck that the drill has is absent.
func expectNoLuck(report reports.Report) {
	GinkgoHelper()
	for _, f := range report.Findings {
		if slices.Contains(luckHazards, f.Check) {
			expectFinding(report, f.Check, harness.Held, "")
		}
	}
}

// heldWith returns the assertions for a drill that holds, and has these texts above its verdict.
func heldWith(texts ...string) func(reports.Report) {
	return func(report reports.Report) {
		expectHeld(report)
		firstLines, _, _ := strings.Cut(render.Style{Brief: true}.Summary(report), "PASSED")
		for _, text := range texts {
			Expect(strings.Join(strings.Fields(firstLines), " ")).To(ContainSubstring(text), "%s", explain(report))
		}
	}
}

// luckCases are drills that hold by luck or by the drill's short waits, and sound ones that resemble them.
func luckCases() []drillCase {
	const dir, unstopped = "../../../scenarios/testdata/luck/", "Hazard: nothing stopped etcd on m1"
	const strictAlone = "--rate 40 --members 1 --on m1 --strict"
	onReal := func(d realDrill) drillCase {
		d.scenario = cmp.Or(d.scenario, "data-lost")
		return d.asCase()
	}
	withJob := func(d jobDrill) drillCase {
		d.disaster = cmp.Or(d.disaster, "data-lost")
		return drillCase{name: d.name, scenario: named(d.disaster), on: []place{onRealHosts}, run: d.run, expect: d.expect}
	}
	stopped := func(report reports.Report) {
		expectHeld(report)
		expectFinding(report, "stopped-before-restore", harness.Held, "was stopped, or confirmed to be stopped")
	}
	cases := []drillCase{
		withJob(jobDrill{name: "backups on one member", files: "one-member", sample: true, disaster: "quorum-lost"}).
			expecting(heldWith("Hazard: all backups are stored on db-1", "the backup schedule can lose 60 min")),
		withJob(jobDrill{name: "weekly job", files: "weekly"}).expecting(func(report reports.Report) {
			heldWith("the backup schedule can lose 7 days")(report)
			stopped(report)
		}),
		withJob(jobDrill{name: "timer for working days", files: "working-days"}).expecting(heldWith("the backup schedule can lose 3.5 days")),
		withJob(jobDrill{name: "invalid timer", files: "timer-invalid", verdict: harness.Violated, cause: "backup-job-fails", says: "has no valid schedule"}),

		onReal(realDrill{name: "never stops", cluster: "kubeadm", runbook: dir + "never-stops.sh", flags: "--members 1 --on m1"}).expecting(heldWith(unstopped)),
		onReal(realDrill{name: "only restarts", cluster: "systemd", runbook: dir + "only-restarts.sh", flags: "--members 1"}).expecting(heldWith(unstopped)),
		onReal(realDrill{name: "parks in one step", cluster: "kubeadm", runbook: dir + "parks-in-one-step.sh", flags: "--members 1"}).expecting(stopped),
		onReal(realDrill{name: "stops by crictl", cluster: "kubeadm", runbook: "kubeadm-crictl.sh"}).expecting(stopped),

		onReal(realDrill{name: "small bump", cluster: "systemd", runbook: dir + "local-restore.sh", flags: strictAlone + " --arg 10000"}).expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			expectFinding(report, "bump-covers-interval", harness.Violated, "an assumed backup interval")
			expectFinding(report, "revisions-unique", harness.Held, "")
			Expect(report.Assumed).To(ContainElement(ContainSubstring("too small to test timeouts")))
		}),
		onReal(realDrill{name: "backup on the lost disk", scenario: "quorum-lost", cluster: "systemd", runbook: dir + "local-restore.sh",
			flags: strictAlone + " --arg 1000000000"}).expecting(func(report reports.Report) {
			expectHeld(report)
			Expect(report.Assumed).To(ContainElements(ContainSubstring("prepared replacement"), ContainSubstring("put on the new disk of m1")))
		}),

		onReal(realDrill{name: "old ID", scenario: "member-lost", cluster: "systemd", runbook: dir + "noted-id.sh", flags: "--on m3"}).expecting(func(report reports.Report) {
			heldWith("Hazard: the member on m3 lost its data, and votes under its old ID", "after 2 failed changes")(report)
			Expect(report.FailedChanges).To(HaveExactElements(HaveField("Place", "noted-id.sh:5"), HaveField("Place", "noted-id.sh:6")))
		}),
	}
	for i := range cases {
		cases[i].kind = "luck"
	}
	return cases
}
