package scenarios_test

import (
	"fmt"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// composeProjects leads from fixtures/clusters to the projects of these cases.
const composeProjects = "../../scenarios/testdata/docker/"

// composeCases run a team's Compose project as it is deployed.
func composeCases() []drillCase {
	const (
		oneMember = "--rate 40 --members 1 --on m1"
		onH1      = "--rate 40 --on h1"
		onDB1     = "--rate 40 --on db-1"
		stack     = composeProjects + "../teams/stack"
	)
	onStack := "--rate 40 --on app-1 --etcd-version " + embedded.Version
	cases := casesOf(
		realDrill{name: "restarts-reader", scenario: "data-lost", cluster: stack, runbook: "../restarts-reader.sh", flags: onStack},
		realDrill{name: "opened-port", scenario: "data-lost", cluster: composeProjects + "opened-port", runbook: "opens-port.sh", flags: onH1,
			catches: "as-safe-as-before", only: true, place: "opens-port.sh:8", cause: "from 127.0.0.1:2379:2379 to 0.0.0.0:2379:2379"},
		realDrill{name: "never-stops", scenario: "data-lost", cluster: composeProjects + "opened-port", runbook: "never-stops.sh", flags: onH1,
			catches: "cut-at-snapshot", place: "never-stops.sh:8", cause: "was not stopped"},
		realDrill{name: "copies-too-deep", scenario: "data-lost", cluster: "docker", runbook: dockerRunbooks + "copies-too-deep.sh", flags: oneMember,
			catches: "cut-at-snapshot", place: "copies-too-deep.sh:10", cause: "docker cp copies"},
		realDrill{name: "no-volume", scenario: "data-lost", cluster: "docker", runbook: dockerRunbooks + "no-volume.sh", flags: oneMember,
			catches: "manifests-sound", place: "no-volume.sh:9", cause: "the volume /var/lib/etcd"},
		realDrill{name: "forgets-patroni", scenario: "data-lost", cluster: "compose-patroni", runbook: dockerRunbooks + "forgets-patroni.sh", flags: onDB1,
			catches: "applications-work"},
	)

	patroni := realDrill{name: "patroni", scenario: "data-lost", cluster: "compose-patroni", runbook: "restore.sh", flags: onDB1}
	ownImage := realDrill{name: "own-image", scenario: "data-lost", cluster: composeProjects + "own-image", runbook: "restore.sh", flags: onH1}
	newerTool := realDrill{name: "newer-tool", scenario: "data-lost", cluster: stack, runbook: "../newer-tool.sh", flags: onStack}
	return append(slices.Concat(cases, replacementCases(), departureCases()),
		patroni.asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			expectFinding(report, "applications-work", harness.Held, "")
			expectFinding(report, "applications-survive-reboot", harness.Held, "")
		}),
		ownImage.asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			Expect(evidenceOf(GinkgoT(), report).EtcdVersion).To(HavePrefix("3.4."))
		}),
		newerTool.asCase().expecting(func(report reports.Report) {
			expectVerdict(report, harness.Inconclusive)
			expectFinding(report, "procedure-completed", harness.Inconclusive, "the image example.org/etcd:v3.6.0")
		}),
	)
}

// replacementCases have a runbook that joins the cluster only if the machine has no container yet.
func replacementCases() []drillCase {
	join := realDrill{name: "prepared-machine", scenario: "member-lost", cluster: "docker", runbook: dockerRunbooks + "../teams/join-if-new.sh", flags: "--rate 40 --on m3"}
	prepared := join.asCase().expecting(func(report reports.Report) {
		expectVerdict(report, harness.Violated)
		Expect(report.Assumed).To(ContainElement(ContainSubstring("prepared replacement")))
	})

	empty := join.asCase()
	empty.name = "empty-machine"
	empty.run = func(ctx SpecContext, _ place) reports.Report {
		return join.runOnCopyOfBuiltin(ctx, "-- cluster.yaml --\nreplacement-has-containers: false\n")
	}
	return []drillCase{prepared, empty}
}

// departureCases have projects that a drill cannot run exactly as they are deployed, so the result must name the difference.
func departureCases() []drillCase {
	const flags = "--rate 40 --on h1"
	serverOnly := realDrill{name: "server-only", scenario: "data-lost", cluster: composeProjects + "server-only", runbook: "../beside-app/restore.sh",
		flags: flags + " --etcd-version " + embedded.Version}
	losesMetrics := realDrill{name: "loses-metrics", scenario: "data-lost", cluster: composeProjects + "host-network", runbook: "loses-metrics.sh", flags: flags}
	return []drillCase{
		serverOnly.asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			expectAssumed(report, "it has no etcdctl")
			ev := evidenceOf(GinkgoT(), report)
			Expect(ev.RanOtherEtcd()).To(BeTrue())
			Expect(ev.Site[0].ClientURL).To(Equal("http://etcd:2379"))
		}),
		losesMetrics.asCase().expecting(func(report reports.Report) {
			expectFinding(report, "as-safe-as-before", harness.Violated, "port 2381")
			expectAssumed(report, "service dashboard")
			expectAssumed(report, "the remaining steps of docker-start")
		}),
	}
}

// expectAssumed looks at the notes only in a recording that is too old to have assumptions.
func expectAssumed(report reports.Report, part string) {
	GinkgoHelper()
	said := fmt.Sprint(report.Assumed)
	if ev := evidenceOf(GinkgoT(), report); ev.Assumptions == nil && ev.BackupHosts == nil && ev.Replacement == nil {
		said = fmt.Sprint(report.Runbook.Notes)
	}
	Expect(said).To(ContainSubstring(part))
}
