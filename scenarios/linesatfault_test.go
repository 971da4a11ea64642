package scenarios_test

import (
	"strings"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/types"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// lineAtFaultCases have a mistake whose line or remedy is not the obvious one.
func lineAtFaultCases() []drillCase {
	const dir = "../../../scenarios/testdata/mistakes/"
	caseOf := func(d realDrill, expect func(r reports.Report, screen string)) drillCase {
		if d.runbook == "" {
			d.cluster, d.runbook = "systemd", dir+d.name+".sh"
		}
		c := d.asCase().expecting(func(r reports.Report) {
			expectVerdict(r, harness.Violated)
			expect(r, strings.Join(strings.Fields(render.Style{Brief: true}.Summary(r)), " "))
		})
		c.kind = "mistake"
		return c
	}
	cause := func(id, place string) types.GomegaMatcher { return And(HaveField("ID", id), HaveField("Place", place)) }
	return []drillCase{
		caseOf(realDrill{name: "start-in-turn", scenario: "quorum-lost"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("start-waits-for-quorum", "start-in-turn.sh:11"), screen)
			Expect(screen).To(ContainSubstring("because a timeout was exceeded"))
		}),
		caseOf(realDrill{name: "wait-in-turn", scenario: "quorum-lost"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("start-waits-for-quorum", "wait-in-turn.sh:16"), screen)
			Expect(r.StoppedAt).To(And(HaveField("Place", "wait-in-turn.sh:16"), HaveField("Command", ContainSubstring("endpoint health"))))
		}),
		caseOf(realDrill{name: "outdated-id", scenario: "member-lost", flags: "--on m3"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("dead-member-listed", "outdated-id.sh:5"), screen)
			Expect(screen).To(And(
				ContainSubstring("member remove 5a17c0de44b1e902"), ContainSubstring("member not found"),
				ContainSubstring("the ID "+strings.TrimLeft(r.MemberIDsBefore["m3"], "0")),
			))
		}),
		caseOf(realDrill{name: "unit-fails-first", scenario: "data-lost", flags: "--members 1 --on m1"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(BeNil(), screen)
			Expect(r.StoppedAt).To(And(HaveField("Line", 13), HaveField("File", HaveSuffix("unit-fails-first.sh"))))
			Expect(screen).To(And(
				ContainSubstring("Failed to load environment files"), ContainSubstring("unit-fails-first.sh:10"),
				ContainSubstring("EnvironmentFile=/etc/default/etcd.data"), Not(ContainSubstring("reset-failed")),
			))
		}),
		caseOf(realDrill{name: "stop-failed", scenario: "prefix-deleted", flags: "--members 1"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("restore-failed", "stop-failed.sh:3"), screen)
			Expect(screen).To(And(ContainSubstring("only after etcd has exited"), ContainSubstring("Access denied")))
		}),
		caseOf(realDrill{name: "one-member-restored", scenario: "member-lost", flags: "--on m3"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("restored-on-some", "one-member-restored.sh:5"), screen)
			Expect(screen).To(ContainSubstring("Remove the old member, add it again, and start it without data"))
		}),
		caseOf(realDrill{name: "joiner-restored", scenario: "member-lost", flags: "--on m3"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("old-data-kept", "joiner-restored.sh:9"), screen)
			Expect(r.Sources[0].Lines).To(ContainElement(And(
				HaveField("Line", 9), HaveField("Effects", ContainElement(HaveField("Change", harness.ChangeCreated))),
			)), "the restore on a new machine has an effect")
		}),
		caseOf(realDrill{name: "only-database-copied", scenario: "data-lost", flags: "--members 1 --on m1"}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("restored-elsewhere", "only-database-copied.sh:7"), screen)
			Expect(screen).To(And(ContainSubstring("Only /var/lib/etcd/member/snap/db was put in place"), Not(ContainSubstring("mv moves the source inside it"))))
		}),
		caseOf(realDrill{
			name: "helper-skips", scenario: "data-lost", cluster: "../../scenarios/testdata/strangers/site", runbook: "../helper-skips.md", flags: "--on db-1",
		}, func(r reports.Report, screen string) {
			Expect(r.Cause).To(cause("command-failed", "helper-skips.md:6"), screen)
			Expect(r.StoppedAt).To(HaveField("Place", "helper-skips.md:9"))
			Expect(screen).To(ContainSubstring("this node is a standby, nothing to do"))
		}),
	}
}
