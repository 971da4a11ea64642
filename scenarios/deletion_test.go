package scenarios_test

import (
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	"github.com/onsi/gomega/gexec"

	"github.com/etcd-firedrill/firedrill/harness"
)

var _ = Describe("a deleted prefix on real hosts", func() {
	rt := runtimes()[1]
	for _, c := range []struct {
		name, runbook, flags string
		verdict              harness.Verdict
		says                 string
	}{
		{"the last backup with the keys", "restore-before-deletion.sh", "--input yes", harness.Held, "acknowledged writes are lost"},
		{"the keys are copied from a backup", "undelete-from-backup.sh", "--on m1 --arg " + harness.AppPrefix, harness.Held, "acknowledged writes are there"},
		{"the newest backup", "ssh-restore.sh", "--arg " + backup + " --input yes", harness.Violated, "was restored, and the cluster lacks 20 of"},
		{"the deletion is ignored", "do-nothing.sh", "", harness.Violated, "keys below " + harness.AppPrefix + "; the right backup is"},
	} {
		It(c.name, labels("real", c.name, rt, named("prefix-deleted")), func(ctx SpecContext) {
			rt.mustSupport(named("prefix-deleted"))
			flags := c.flags + " --rate 30 --writers 2" // the cluster serves all the time, and other drills share the cores
			report, _ := drillAsUser(ctx, realDrill{scenario: "prefix-deleted", cluster: "systemd", runbook: c.runbook, flags: flags}.arguments()...)
			Expect(report.Verdict).To(Equal(c.verdict), "%s", explain(report))
			Expect(verdictOf(report, "deletion-undone")).To(Equal(c.verdict), "%s", explain(report))
			Expect(detailOf(report, "deletion-undone")).To(ContainSubstring(c.says))
			expectCause(c.name, report)
		}, SpecTimeout(3*specDeadline), early)
	}
})

var _ = Describe("a deleted prefix on a game day", func() {
	It("rings the alarm, and is undone by the team", labels("gameday", "deleted-prefix", runtimes()[0], named("prefix-deleted")), func(ctx SpecContext) {
		day := openDoorsOf(ctx, "prefix-deleted", time.Second)
		Eventually(ctx, day.told).Should(gbytes.Say("somebody deleted the keys below"))
		ann, did := day.shell(ctx, "ann", "sh "+filepath.Join(fixtures, "runbooks", "etcd-undelete.sh")+" && firedrill gameday --done\nexit $?\n")
		Eventually(ctx, ann).Should(gexec.Exit(0), func() string { return string(did.Contents()) })
		report, record := day.after(ctx)
		Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		Expect(record.Alarm).To(And(BeNumerically(">", 0), BeNumerically("<", record.Noticed.At)))
	}, SpecTimeout(specDeadline))
})
