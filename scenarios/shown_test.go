package scenarios_test

import (
	"strings"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// onScreen returns the assertions for a drill with a verdict, whose short result matches these patterns.
func onScreen(verdict harness.Verdict, patterns ...string) func(reports.Report) {
	return func(report reports.Report) {
		expectVerdict(report, verdict)
		screen := strings.Join(strings.Fields(render.Style{Brief: true}.Summary(report)), " ")
		for _, pattern := range patterns {
			Expect(screen).To(MatchRegexp(pattern))
		}
	}
}

// shownCases are drills whose result must show what they left out, or an error before the last one.
func shownCases() []drillCase {
	const dir = "../../../scenarios/testdata/errors/"
	const withoutDB3 = "--victim db-3 --replacement none --arg {victim-id}"
	withJob := func(d jobDrill) drillCase {
		d.flags += " --rate 40"
		return drillCase{name: d.name, scenario: named(d.disaster), on: []place{onRealHosts}, run: d.run}
	}
	withRunbook := func(name, scenario, runbook, flags string) drillCase {
		return realDrill{name: name, scenario: scenario, cluster: "systemd", runbook: dir + runbook, flags: flags + " --rate 40"}.asCase()
	}

	bothErrors := onScreen(harness.Violated, "first error tar .* Cannot open", "just before unpacks.sh:4.* find: .* No such file")

	cases := []drillCase{
		withJob(jobDrill{name: "job's host away", files: "host-away", sample: true, disaster: "member-lost", flags: withoutDB3}).
			expecting(onScreen(harness.Held, "Hazard: no remaining host takes backups, .* only on db-3",
				"no check of survives-one-member-loss", "no check of backup-job-works", "no check of backups-continue")),
		withJob(jobDrill{name: "job moved", files: "moved", sample: true, disaster: "member-lost", flags: withoutDB3}).expecting(func(report reports.Report) {
			onScreen(harness.Held, `on db-1 \(the job removed \d+ of`, `on db-2 \(the job removed none of`)(report)
			expectFinding(report, "backup-job-remains", harness.Held, "took a backup")
		}),
		withJob(jobDrill{name: "job never prunes", files: "never-prunes", disaster: "data-lost"}).
			expecting(onScreen(harness.Held, `the job removed none of \d+ old backups`, "your nodes' version is unknown")),

		withJob(jobDrill{name: "first error of a job", files: "first-error", disaster: "data-lost"}).
			expecting(onScreen(harness.Violated, "first error tar: uploads: Cannot stat")),
		withRunbook("first error on a host", "data-lost", "unpacks.sh", "--members 1 --on m1").expecting(bothErrors),
		withRunbook("first error on the workstation", "data-lost", "unpacks.sh", "--members 1").expecting(bothErrors),
		withRunbook("failed query", "quota-exceeded", "two-endpoints.md", "--members 1").
			expecting(onScreen(harness.Violated, "two-endpoints.md:6", "just before two-endpoints.md:5.* conflicting environment variable")),
		withRunbook("leader's error", "member-lost", "promotes-early.sh", "").
			expecting(onScreen(harness.Violated, "promotes-early.sh:9", "etcd logged on m[12]: .*promote")),
	}
	for i := range cases {
		cases[i].kind = "shown"
	}
	return cases
}
