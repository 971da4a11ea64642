package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// scheduleCases replay a schedule with `firedrill chaos`.
func scheduleCases() []drillCase {
	return []drillCase{{
		kind: "schedule", name: "aged", scenario: scenarios.Chaos(harness.Schedule{Members: 3}), on: []place{onProcesses},
		run: func(ctx SpecContext, rt place) reports.Report {
			return reportOfCommand(ctx, "chaos", "--replay", "testdata/schedules/aged.yaml", "--runtime", rt.name, "--rate", "40")
		},
		expect: func(report reports.Report) {
			expectHeld(report)
			expectFinding(report, "schedule-played", harness.Held, "6 of 6 events took effect")
			expectFinding(report, "nothing-lost", harness.Held, "")
			Expect(report.Schedule.Crashes).To(BeEmpty())
			Expect(render.Style{}.Summary(report)).To(ContainSubstring("on an aged cluster"))
		},
	}}
}
