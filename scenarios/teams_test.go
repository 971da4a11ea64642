package scenarios_test

import (
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// onTeamStack returns a drill of testdata/teams/stack. The runbook's path begins at testdata/teams.
func onTeamStack(name, runbook, flags string) realDrill {
	return realDrill{
		name: name, scenario: "data-lost", cluster: "../../scenarios/testdata/teams/stack", runbook: "../" + runbook,
		flags: "--rate 40 --etcd-version " + embedded.Version + " " + flags,
	}
}

// teamRunbookCases have runbooks that depend on their location, or on values that a person would look up.
func teamRunbookCases() []drillCase {
	const installed = "stack/app-1/srv/kv/bin/restore.sh"
	cases := casesOf(
		onTeamStack("installed", installed, "--on app-1"),
		onTeamStack("working directory", "typed-in-project.md", "--on app-1 --workdir /srv/kv"),
		onTeamStack("wrapper", "calls-installed.sh", "--on app-1"),
		onTeamStack("newest backup", "takes-a-path.sh", "--on app-1 --arg {backup}"),
		realDrill{
			name: "victim by ID and address", scenario: "member-lost", cluster: "systemd", runbook: "../../../scenarios/testdata/teams/by-id.md",
			flags: "--rate 40 --set ID={victim-id} --set LOST={victim-address} --env GOOD={survivor-address} --workdir /etc",
		},
	)

	cases = append(cases,
		forgottenCopyCase(),
		onTeamStack("wrapper with a mistake", "calls-installed.sh", "--on app-1 --env TARGET=/state/other").asCase().expecting(violatedAt(installed, 9)),
		onPlainNode("script behind ssh", "by-ssh.sh", "--arg {backup}", "").asCase().expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			Expect(report.StoppedAt).To(And(HaveField("File", HaveSuffix("plain/db-1/opt/db/start.sh")), HaveField("Line", 3)))
			Expect(evidenceOf(GinkgoT(), report).Steps).To(ContainElement(HaveField("Place", HavePrefix("db-1/opt/db/restore.sh:6"))))
			expectAssumed(report, "to the workstation")
		}),
		onPlainNode("job saves nothing", "by-ssh.sh", "", "-- db-1/opt/db/paused --\n").asCase().expecting(func(report reports.Report) {
			expectFinding(report, "backup-job-delivers", harness.Violated, "backups are paused")
			Expect(report.Cause).To(HaveField("Text", ContainSubstring("backups are paused")))
		}),
		onTeamStack("no working directory", "typed-in-project.md", "--on app-1 --env COMPOSE_FILE=/srv/kv/prod.yml").asCase().expecting(func(report reports.Report) {
			expectVerdict(report, harness.Inconclusive)
			Expect(report.Lacks).To(ContainElement(And(HaveField("Name", "prod.yml"), HaveField("Remedy", ContainSubstring("--workdir")))))
		}),
	)
	for i := range cases {
		cases[i].kind = "team"
	}
	return cases
}

// forgottenCopyCase has a backup job on one host, and a runbook that needs its file on each.
func forgottenCopyCase() drillCase {
	const job = `-- cluster.yaml --
backup-job: {script: /opt/save.sh, files: [/srv/saved]}
-- m2/opt/save.sh --
#!/bin/sh
mkdir -p /srv/saved && etcdctl snapshot save "/srv/saved/$(date +%s%N).db"
`
	d := realDrill{
		name: "forgotten copy", scenario: "data-lost", cluster: "systemd", runbook: "../../../scenarios/testdata/teams/forgets-the-copy.sh",
		flags: "--rate 40 --on each --arg {backup}",
	}
	c := d.asCase().expecting(func(report reports.Report) {
		expectFinding(report, "procedure-completed", harness.Violated, "")
		Expect(report.Runbook.Notes).To(ContainElement(HaveField("Text", ContainSubstring("did not copy {backup} to m1 and m3"))))
	})
	c.run = func(ctx SpecContext, _ place) reports.Report { return d.runOnCopyOfBuiltin(ctx, job) }
	return c
}

// runOnCopyOfBuiltin runs the drill on the files of its built-in cluster, to which it appends those of an archive.
func (c realDrill) runOnCopyOfBuiltin(ctx SpecContext, archive string) reports.Report {
	dir := filepath.Join(GinkgoT().TempDir(), "cluster")
	Expect(commandOf(ctx, "cluster", "new", dir, "--from", c.cluster).Run()).To(Succeed())
	args := c.arguments()
	args[slices.Index(args, "--cluster")+1] = copyWith(dir, archive)
	return drillAsUser(ctx, args...)
}

func onPlainNode(name, runbook, flags, added string) realDrill {
	return realDrill{name: name, scenario: "data-lost", cluster: "../../scenarios/testdata/teams/plain", runbook: runbook, flags: "--rate 40 " + flags, added: added}
}

func violatedAt(file string, line int) func(reports.Report) {
	return func(report reports.Report) {
		expectVerdict(report, harness.Violated)
		Expect(report.Cause).To(And(HaveField("File", HaveSuffix(file)), HaveField("Line", line)), "%s", explain(report))
	}
}
