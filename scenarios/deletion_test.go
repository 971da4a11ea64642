package scenarios_test

import (
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	"github.com/onsi/gomega/gexec"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func deletionCases() (cases []drillCase) {
	for _, c := range []struct {
		name, runbook, flags string
		verdict              harness.Verdict
		says                 string
	}{
		{"the last backup with the keys", "restore-before-deletion.sh", "--input yes", harness.Held, "but with the backup's values, which loses 5 writes"},
		{"the keys are copied from a backup", "extract-deleted-keys.sh", "--arg {backup-before-deletion} --arg " + harness.AppPrefix + " --arg ops@m1", harness.Held, "deleted keys are back; all"},
		{"the newest backup", "ssh-restore.sh", "--arg " + backup + " --input yes", harness.Violated, "was restored, and the cluster lacks 20 of"},
		{"the deletion is ignored", "do-nothing.sh", "", harness.Violated, "keys under " + harness.AppPrefix + "; the right backup is"},
	} {
		flags := c.flags + " --rate 30 --writers 2" // the cluster serves all the time, and other drills share the cores
		d := realDrill{name: c.name, scenario: "prefix-deleted", cluster: "systemd", runbook: c.runbook, flags: flags}
		cases = append(cases, d.asCase().expecting(func(report reports.Report) {
			expectVerdict(report, c.verdict)
			expectFinding(report, "deletion-undone", c.verdict, c.says)
		}))
	}
	return append(cases, gameDayCase("prefix-deleted", "prefix-deleted", playUndelete).expecting(func(report reports.Report) {
		day := heldGameDay(report)
		Expect(day.Alarm).To(And(BeNumerically(">", 0), BeNumerically("<", day.Noticed.At)))
	}))
}

// playUndelete waits for the alarm, and brings the deleted keys back.
func playUndelete(ctx SpecContext, rt place) reports.Report {
	day := openDoors(ctx, rt, "prefix-deleted", time.Second)
	Eventually(ctx, day.told).Should(gbytes.Say("somebody deleted the keys below"))
	ann, did := day.shell(ctx, "ann", "sh "+filepath.Join(fixtures, "runbooks", "etcd-undelete.sh")+" && firedrill gameday --done\nexit $?\n")
	Eventually(ctx, ann).Should(gexec.Exit(0), func() string { return string(did.Contents()) })
	return day.after(ctx)
}
