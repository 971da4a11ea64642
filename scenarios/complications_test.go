package scenarios_test

import (
	"cmp"
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/reports"
)

// night is a drill with a complication, and its expected outcome. says is a part of the detail of the check.
type night struct {
	scenario, runbook, flags string
	etcd34                   bool
	complication             harness.Complication
	outcome                  reports.ComplicationOutcome
	check, says              string
}

const (
	stillThere = "data-still-there"
	answered   = "--arg " + backup + " --input yes"
	dataOfM1   = "still in m1:/var/lib/etcd/"
)

// realNights are on real hosts, with runbooks of fixtures/runbooks/real.
var realNights = []night{
	{"quorum-lost", "ssh-restore.sh", answered, false, harness.BackupDamaged, reports.ComplicationStopped, stillThere, dataOfM1},
	{"quorum-lost", "ssh-restore.sh", answered, false, harness.BackupMissing, reports.ComplicationStopped, stillThere, dataOfM1},
	{"quorum-lost", "ssh-restore.sh", answered, false, harness.HostUnreachable, reports.ComplicationStopped, stillThere, dataOfM1},
	{"quorum-lost", "ssh-restore.sh", answered, false, harness.HostDiskFull, reports.ComplicationStopped, stillThere, dataOfM1},
	{"quorum-lost", "careful-restore.sh", "", false, harness.BackupDamaged, reports.ComplicationRecovered, "cut-at-snapshot", "all writes up to"},
	{"quorum-lost", "careful-restore.sh", "", false, harness.HostUnreachable, reports.ComplicationRecovered, "members-are", "lists m1, m2"},

	{"quorum-lost", "node-systemd.sh", "--on each", true, harness.BackupDamaged, reports.ComplicationLost, stillThere, "node-systemd.sh:8 (rm -rf /var/lib/etcd)"},
	{"quorum-lost", "deletes-first.sh", "--on each", false, harness.BackupMissing, reports.ComplicationLost, stillThere, "deletes-first.sh:8 (rm -rf"},
	{"quorum-lost", "waits-for-ever.sh", "--within 20s", false, harness.HostUnreachable, reports.ComplicationHung, "procedure-completed", "time limit"},
	{"member-corrupt", "do-nothing.sh", "", false, harness.HostUnreachable, reports.ComplicationBroken, "replicas-agree", "m3 has"},
}

// ownNights are on the runtime's own hosts, with the documented procedure or a runbook of fixtures/runbooks.
var ownNights = []night{
	{"etcd-snapshot-restore", "", "", false, harness.BackupDamaged, reports.ComplicationRecovered, "cut-at-snapshot", "all writes up to"},
	{"etcd-snapshot-restore", "", "", false, harness.HostUnreachable, reports.ComplicationStopped, stillThere, dataOfM1},
	{"etcd-snapshot-restore", "etcd.sh", "", false, harness.BackupDamaged, reports.ComplicationStopped, stillThere, dataOfM1},
	{"etcd-snapshot-restore", "etcd.sh", "", false, harness.BackupMissing, reports.ComplicationRecovered, stillThere, "m1:/var/lib/etcd-old"},
}

func complicationCases() (cases []drillCase) {
	for _, n := range realNights {
		cases = append(cases, n.on(onRealHosts))
	}
	for _, n := range ownNights {
		cases = append(cases, n.on(onProcesses))
	}
	return slices.Concat(cases, unsafeStopCases(), refusedStopCases())
}

// unsafeStopCases have runbooks that stop with the data intact, and leave the cluster in a worse state.
func unsafeStopCases() []drillCase {
	unsafe := func(c drillCase, says string) drillCase {
		c.kind = "complication"
		return c.expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			expectFinding(report, stillThere, harness.Violated, says)
			Expect(report.Complication.Outcome).To(Equal(reports.ComplicationBroken))
		})
	}
	stopsFirst := realDrill{
		name: "stops-first.sh", scenario: "member-lost", cluster: "systemd", runbook: "../../../scenarios/testdata/mistakes/stops-first.sh",
		flags: "--rate 40 --complication backup-missing",
	}
	return []drillCase{
		unsafe(onOneMember("starts-empty.sh", "--complication backup-missing"), "left an empty cluster"),
		unsafe(stopsFirst.asCase(), "has been down since the recovery stopped"),
	}
}

// refusedStopCases have runbooks that stop with the data intact and the members up, and must not pass for it.
func refusedStopCases() (cases []drillCase) {
	const stops = "../../../scenarios/testdata/stops/"
	for _, d := range []struct {
		realDrill
		outcome reports.ComplicationOutcome
	}{
		{realDrill{
			name: "leaves-authentication-off.sh", scenario: "data-lost", cluster: "testdata/lacks", runbook: "run.sh",
			added: withPassword + "-- run.sh --\n" + leavesAuthenticationOff, flags: "--complication backup-damaged",
			catches: "as-safe-as-before", detail: "anyone who can connect has full access", place: "run.sh:6",
		}, reports.ComplicationBroken},
		{realDrill{
			name: "leaves-the-flag.sh", scenario: "quorum-lost", cluster: "systemd", runbook: stops + "leaves-the-flag.sh",
			flags: "--complication host-unreachable", catches: "as-safe-as-before", detail: "force-new-cluster is still set on m1",
		}, reports.ComplicationBroken},
		{realDrill{
			name: "does-not-parse.sh", scenario: "member-lost", cluster: "systemd", runbook: stops + "does-not-parse.sh",
			flags: "--complication host-unreachable --require-recovery host-unreachable", catches: "procedure-completed",
		}, reports.ComplicationNotRecovered},
	} {
		d.flags += " --rate 40"
		c := d.asCase().expecting(func(report reports.Report) {
			d.expect(report)
			expectFinding(report, stillThere, harness.Held, "")
			Expect(report.Complication.Outcome).To(Equal(d.outcome))
		})
		c.kind = "complication"
		cases = append(cases, c)
	}
	return cases
}

// leavesAuthenticationOff restores an older backup, disables authentication for its own commands, and then stops at the damaged backup.
const leavesAuthenticationOff = `set -e
ssh db-1 sudo bash -e <<'END'
cd /var/backups/etcd
older=$(ls snapshot-*.db | tail -n 1)
sed "s/latest.db/$older/" /usr/local/sbin/restore-etcd | sh
etcdctl --user root:made-up-7 --command-timeout 30s auth disable
etcdutl snapshot restore latest.db --data-dir /var/tmp/restored
etcdctl auth enable
END
`

func (n night) on(rt place) drillCase {
	name := cmp.Or(n.runbook, n.scenario) + " " + string(n.complication)
	return drillCase{kind: "complication", name: name, scenario: named(n.scenario), on: []place{rt}, run: n.run, expect: n.expect}
}

func (n night) run(ctx SpecContext, rt place) reports.Report {
	if n.complication == harness.HostDiskFull {
		rt.mustSupport(harness.Scenario{Break: []harness.Fault{fault.FillDisk{}}})
	}
	args := []string{n.scenario, "--runtime", rt.name}
	if rt.name == onRealHosts.name {
		args = realDrill{scenario: n.scenario, cluster: "systemd", runbook: n.runbook, flags: n.flags, etcd34: n.etcd34}.arguments()
	} else if n.runbook != "" {
		args = append(args, "--runbook", filepath.Join(fixtures, "runbooks", n.runbook), "--allow-unsafe-runbook")
	}
	return drillAsUser(ctx, append(args, "--complication", string(n.complication))...)
}

func (n night) expect(report reports.Report) {
	Expect(report.Complication.Outcome).To(Equal(n.outcome), "%s", explain(report))
	want := harness.Violated
	if n.outcome == reports.ComplicationRecovered || n.outcome == reports.ComplicationStopped {
		want = harness.Held
	}
	expectVerdict(report, want)
	expectFinding(report, n.check, want, n.says)
	if n.runbook != "" {
		expectFinding(report, "backups-kept", harness.Held, "")
	}
}
