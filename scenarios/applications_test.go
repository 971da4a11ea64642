package scenarios_test

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
)

// applicationChecks are the checks that applicationCases see fail.
var applicationChecks = []string{"applications-worked", "applications-work", "applications-survive-reboot"}

// applicationCases are drills of clusters that declare applications.
func applicationCases() []drillCase {
	patroni := func(name, runbook, added string) realDrill {
		return realDrill{name: name, scenario: "quorum-lost", cluster: "patroni", flags: "--runbook " + runbook, added: added}
	}
	records := func(name, flags string) realDrill {
		return realDrill{name: name, scenario: "data-lost", cluster: "testdata/records", runbook: "restore.sh", flags: flags}
	}
	const settings = "-- cluster.yaml --\n"
	staleLeader := realRunbook("patroni-stale-leader.sh")
	return []drillCase{
		{kind: "application", name: "three fates", scenario: named("data-lost"), on: []place{onRealHosts}, run: drillThreeFates, expect: expectThreeFates},

		applicationCase(patroni("Patroni restored", filepath.Join(fixtures, "clusters", "patroni", "restore.sh"), ""), expectPatroniBack),
		applicationCase(patroni("Patroni left paused", realRunbook("patroni-left-paused.sh"), ""), expectPatroniDown),
		applicationCase(patroni("Patroni with a stale leader", staleLeader, ""), expectSamePrimary),
		applicationCase(patroni("Patroni after a switchover", staleLeader, settings+"    before-strike: /usr/local/bin/switch-over\n"), expectOldPrimaryBack),
		applicationCase(realDrill{name: "Patroni loses rows", scenario: "data-lost", cluster: "patroni", runbook: "bad-restart.sh", added: laggingReplica}, expectRowsLost),
		applicationCase(realDrill{
			name: "Patroni cannot start", scenario: "data-lost", cluster: "patroni", runbook: "restore.sh", added: patroniWithPasswords,
		}, expectPatronisLogQuoted),

		applicationCase(records("records kept", "--arg restart --rto 5m"), expectRecordsKept),
		applicationCase(records("records lost", "--arg revert"), expectRecordsLost),
		applicationCase(records("output changed", "--arg unpay"), func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			expectFinding(report, "records-kept", harness.Held, "")
			Expect(report.Cause.Text).To(ContainSubstring(`prints "0 paid orders" instead of "500 paid orders"`))
		}),
		applicationCase(records("old token", ""), expectOldToken),

		applicationCase(realDrill{
			name: "harmed before a stop", scenario: "data-lost", cluster: "testdata/records", runbook: "run.sh",
			flags: "--complication backup-missing", added: revertsAndStops,
		}, func(report reports.Report) {
			expectUnsafeStop(report, "records-kept", "the application orders lost")
			expectFinding(report, "applications-unchanged", harness.Violated, `prints "0 paid orders" instead of "500 paid orders"`)
		}),
		applicationCase(realDrill{
			name: "stopped before a stop", scenario: "member-corrupt", cluster: "testdata/local-backups", runbook: "run.sh",
			flags: "--complication backup-missing", added: stopsAnApplication,
		}, func(report reports.Report) {
			expectUnsafeStop(report, "applications-work", "has left shop on m1 stopped")
		}),

		applicationCase(realDrill{
			name: "never works", scenario: "data-lost", cluster: "testdata/applications", runbook: "restore.sh",
			added: settings + "  typo: {prefix: /typo/, host: m1, check: no-such-program}\n",
		}, expectNoStrike),
		applicationCase(realDrill{
			name: "down after a reboot", scenario: "data-lost", cluster: "testdata/applications", runbook: "restore.sh",
			added: "-- restore.sh --\nssh m1 sudo rm /var/tmp/jobs.paused\n",
		}, func(report reports.Report) {
			expectFinding(report, "applications-work", harness.Held, "")
			expectFinding(report, "applications-survive-reboot", harness.Violated, "mail does not work")
		}),
		applicationCase(realDrill{
			name: "host lost twice", scenario: "member-lost", cluster: "testdata/local-backups", flags: "--twice --runbook " + realRunbook(replaceLost),
			added: settings + "applications: {shop: {prefix: /shop/, host: m3, check: etcdctl put /shop/seen yes && etcdctl put /legacy/seen yes}}\n",
		}, expectCheckOnNewHost),
	}
}

//go:embed testdata/switchover.txtar
var laggingReplica string

// patroniWithPasswords keeps Debian's Patroni from starting. It cannot log in to the built-in etcd.
const patroniWithPasswords = `-- cluster.yaml --
auth: password
passwords: {root: made-up-3}
-- all/etc/systemd/system/patroni.service.d/login.conf --
[Service]
Environment=PATRONI_ETCD3_USERNAME=patroni PATRONI_ETCD3_PASSWORD=made-up-4
`

// revertsAndStops restores an older backup, gives orders its old data, and fails.
const revertsAndStops = `-- run.sh --
older=$(ssh m1 sudo ls /var/backups/etcd | grep '^snapshot-.*db$' | tail -n 1)
sed "s/latest.db/$older/" restore.sh >/tmp/older.sh
bash /tmp/older.sh revert
exit 1
`

// stopsAnApplication has an application that the disaster does not affect, and a runbook that stops it and fails.
const stopsAnApplication = `-- cluster.yaml --
applications: {shop: {prefix: /shop/, host: m1, check: systemctl is-active shop}}
hosts: {m1: {units: [shop]}}
-- m1/etc/systemd/system/shop.service --
[Service]
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target
-- run.sh --
ssh m1 sudo systemctl stop shop
exit 1
`

func expectUnsafeStop(report reports.Report, check, says string) {
	GinkgoHelper()
	expectFinding(report, stillThere, harness.Held, "")
	expectFinding(report, check, harness.Violated, says)
	Expect(report.Complication.Outcome).To(Equal(reports.ComplicationBroken))
}

func applicationCase(d realDrill, expect func(reports.Report)) drillCase {
	d.flags += " --rate 40"
	c := d.asCase().expecting(expect)
	c.kind = "application"
	return c
}

// drillThreeFates shortens the waits for the two applications that stay down.
func drillThreeFates(ctx SpecContext, _ place) reports.Report {
	rt, err := container.New(ctx, container.Options{BaseImage: debian.BaseImage(GinkgoT())})
	Expect(err).NotTo(HaveOccurred())
	cluster := filepath.Join(fixtures, "clusters", "testdata", "applications")
	s := named("data-lost")
	s.Recover = recovery.Runbook{Path: filepath.Join(cluster, "restore.sh")}
	return seen(func() reports.Report {
		report, err := drill.Run(ctx, rt, s, drill.Options{Cluster: cluster, Seed: GinkgoRandomSeed(), Out: runsDir(), PreloadKeys: 200, Rate: 40, Patience: 10 * time.Second})
		Expect(err).NotTo(HaveOccurred())
		return report
	})
}

func expectThreeFates(report reports.Report) {
	expectFinding(report, "applications-work", harness.Violated, "jobs does not work")
	expectFinding(report, "applications-survive-reboot", harness.Violated, "mail does not work")
	expectFinding(report, "dataset-intact", harness.Held, "all 200")
	Expect(report.ForeignKeys).To(Equal(&harness.ForeignKeys{Keys: 1, Prefixes: []string{"/legacy/"}}))
	Expect(report.Applications).To(HaveExactElements(
		And(HaveField("Name", "jobs"), HaveField("OutageOpen", true), HaveField("Outage", BeNumerically(">", 10_000))),
		And(HaveField("Name", "mail"), HaveField("OutageOpen", false)),
		And(HaveField("Name", "shop"), HaveField("Changes", HaveExactElements(HaveField("To", "plan B"), HaveField("To", "plan A")))),
	))
	ev := evidenceOf(GinkgoT(), report)
	Expect(ev.Applications[0].Waits[0].Until).To(BeNumerically("<", ev.Backups[0].Begun), "the first backup waits for the applications")
}

func expectRecordsKept(report reports.Report) {
	expectHeld(report)
	expectFinding(report, "old-tokens-work", harness.Held, "every declared application works again")
	expectFinding(report, "applications-unchanged", harness.Held, `still prints "500 paid orders"`)
	expectFinding(report, "records-kept", harness.Held, "all within etcd's own loss")
	orders, shop := report.Applications[0], report.Applications[1]
	Expect(orders.Records).To(And(HaveField("Acked", BeNumerically(">", 10)), HaveField("Lost", BeZero())))
	Expect(shop.Records).To(And(HaveField("Lost", BeNumerically(">", 0)), HaveField("Allowed", shop.Records.Lost)))
	Expect(report.Downtime().Applications).To(HaveEach(HaveField("Total", BeNumerically(">", 0))))
}

func expectRecordsLost(report reports.Report) {
	expectVerdict(report, harness.Violated)
	expectFinding(report, "applications-work", harness.Held, "")
	expectFinding(report, "applications-unchanged", harness.Violated, `prints "0 paid orders" instead of "500 paid orders"`)
	lost := report.Applications[0].Records.Lost
	Expect(lost).To(BeNumerically(">", 0))
	expectFinding(report, "records-kept", harness.Violated, fmt.Sprintf("the application orders lost %d of", lost))

	journal, err := os.ReadFile(filepath.Join(report.Directory, "journals", "after-recovery", "m1-orders.log"))
	Expect(string(journal), err).To(And(ContainSubstring("error: no write as root"), Not(ContainSubstring("made-up-5"))))
}

func expectOldToken(report reports.Report) {
	expectVerdict(report, harness.Violated)
	expectFinding(report, "old-tokens-work", harness.Violated, "orders and shop did not work")
	Expect(report.Cause.Text).To(And(ContainSubstring("The last error of orders on m1"), ContainSubstring("timed out"), Not(ContainSubstring("made-up-5"))))
}

// expectPatroniHeld returns the application of a drill that has held.
func expectPatroniHeld(report reports.Report) reports.Application {
	GinkgoHelper()
	expectHeld(report)
	for _, name := range applicationChecks {
		expectFinding(report, name, harness.Held, "primary pg-")
	}
	Expect(report.ForeignKeys).To(BeNil())
	waited := evidenceOf(GinkgoT(), report).Applications[0].Wait(harness.AfterPowerCuts)
	Expect(waited.Until-waited.From).To(BeNumerically(">=", 30*time.Second), "the ttl of the sample's leader key")
	return report.Applications[0]
}

func expectPatroniBack(report reports.Report) {
	Expect(expectPatroniHeld(report)).To(And(HaveField("Outage", BeNumerically(">", 0)), HaveField("OutageOpen", false)))
}

func expectPatroniDown(report reports.Report) {
	expectVerdict(report, harness.Violated)
	expectFinding(report, "applications-work", harness.Violated, "0 primaries")
	expectFinding(report, "components-running", harness.Held, "")
	expectFinding(report, "dataset-intact", harness.Held, "")
}

func expectRowsLost(report reports.Report) {
	expectVerdict(report, harness.Violated)
	expectFinding(report, "applications-work", harness.Held, "")
	expectFinding(report, "records-kept", harness.Violated, fmt.Sprintf("the application orders lost %d of", report.Applications[0].Records.Lost))
}

// changesBeforeTrials leaves out the power cuts, in which either node may win an election.
func changesBeforeTrials(report reports.Report) (changes []reports.OutputChange) {
	for _, change := range expectPatroniHeld(report).Changes {
		if change.At < report.Moments[string(harness.TrafficEnded)] {
			changes = append(changes, change)
		}
	}
	return changes
}

func expectSamePrimary(report reports.Report) { Expect(changesBeforeTrials(report)).To(BeEmpty()) }

func expectOldPrimaryBack(report reports.Report) {
	changes := changesBeforeTrials(report)
	Expect(changes).To(HaveExactElements(
		HaveField("At", BeNumerically("<", report.Moments[string(harness.Struck)])),
		HaveField("At", BeNumerically(">", report.Moments[string(harness.ProcedureBegan)])),
	))
	Expect(changes[1].To).To(Equal(changes[0].From))
}

func expectNoStrike(report reports.Report) {
	expectVerdict(report, harness.Inconclusive)
	expectFinding(report, "applications-worked", harness.Inconclusive, "no-such-program: not found")
	Expect(report.Backups).To(BeEmpty())
	Expect(report.Strikes).To(BeEmpty())
}

func expectPatronisLogQuoted(report reports.Report) {
	expectVerdict(report, harness.Inconclusive)
	expectFinding(report, "applications-worked", harness.Inconclusive, "the last error of patroni on pg-")
	expectFinding(report, "applications-worked", harness.Inconclusive, `is "patroni[`)
	Expect(report.Strikes).To(BeEmpty())
}

func expectCheckOnNewHost(report reports.Report) {
	expectHeld(report)
	Expect(report.Occurrence).To(Equal(harness.SecondTime))
	Expect(report.ForeignKeys).To(HaveField("Prefixes", ConsistOf("/legacy/")))
	Expect(report.Applications).To(ConsistOf(And(HaveField("Unseen", BeNumerically(">", 0)), HaveField("OutageOpen", false))))
}
