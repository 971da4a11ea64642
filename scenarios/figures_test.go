package scenarios_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
	"github.com/etcd-firedrill/firedrill/scenarios/internal/replay"
)

func TestADrillAPolicyAndTheRecordAgreeOnABackupJob(t *testing.T) {
	g := NewWithT(t)
	recording, err := replay.Load(filepath.Join(recordingsDir, "luck.weekly-job.tar.zst"))
	g.Expect(err).NotTo(HaveOccurred())
	dir := t.TempDir()
	g.Expect(recording.Unpack(dir)).To(Succeed())
	report, err := drill.Rejudge(dir)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(report.Loss).NotTo(BeNil(), "the recording needs its ledger")
	report.Unfit = nil // a policy does not count a drill that was recorded on a busy machine

	const interval = 7 * 24 * time.Hour
	var result policy.Result
	result.Policy = policy.Policy{Interval: policy.Duration(interval), Targets: policy.Targets{RTO: policy.Duration(time.Hour), RPO: policy.Duration(2 * interval)}}
	result.Sweep = policy.Sweep{
		Sizes: []policy.Size{1 << 20}, ValueSizes: []int{2048}, Members: []int{len(report.MembersBefore)}, Runs: 1, TimeScale: 1,
		Runbook: policy.Runbook{File: "restore.sh", Cluster: report.Cluster},
	}
	plan := policy.Plan{Policy: result.Policy, Sweep: result.Sweep}
	run := plan.NewRun(result.Points()[0], 1, report, time.Minute)
	result = result.Assemble([]policy.Run{run})

	recordOf := func(d document.Document) string {
		var page strings.Builder
		g.Expect(render.RecordHTML(&page, render.Record{Exercises: []document.Document{d}})).To(Succeed())
		return page.String()
	}
	drillOutputs := []string{render.Style{}.Summary(report), recordOf(document.Document{Drill: &report})}
	policyOutputs := []string{render.Style{}.Sweep(result), recordOf(document.Document{Sweep: &result})}
	seconds := func(ms int64) string { return words.Seconds(time.Duration(ms) * time.Millisecond) }

	// A policy adds the duration of one backup to the schedule's interval.
	g.Expect(report.BackupSchedule.Interval).To(Equal(interval.Milliseconds()))
	g.Expect(result.BackupSchedule()).To(Equal(report.BackupSchedule))
	g.Expect(result.PossibleLoss(0)).To(Equal(interval.Milliseconds() + run.LongestBackup()))
	g.Expect(drillOutputs).To(HaveEach(MatchRegexp(`(?i)schedule( can lose)? +7 days`)))
	g.Expect(policyOutputs).To(HaveEach(ContainSubstring("every 7 days")))

	g.Expect(run.Loss.LostWrites).To(Equal(report.Loss.LostWrites))
	g.Expect(drillOutputs).To(HaveEach(MatchRegexp(fmt.Sprintf(`\b%d (of|writes)`, report.Loss.LostWrites))))

	// Every output has the recovery time, which leaves out firedrill's own time.
	g.Expect(report.Phases.OutageOwn).To(BeNumerically(">", 0))
	recovery := report.Phases.Outage - report.Phases.OutageOwn
	hasRecovery := ContainSubstring(seconds(recovery))
	g.Expect(drillOutputs).To(HaveEach(hasRecovery))
	g.Expect(policyOutputs).To(HaveEach(hasRecovery))
	g.Expect(render.Style{}.Table([]render.Outcome{{Report: report}})).To(hasRecovery)

	text, err := json.Marshal(report)
	g.Expect(err).NotTo(HaveOccurred())
	source, err := trend.Read("drill", text)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(render.Style{}.Trend(trend.Compare([]trend.Source{source, source}))).To(MatchRegexp(`recovery_time +` + seconds(recovery)))

	run.RecoveryMS = nil
	text, err = json.Marshal(run)
	g.Expect(err).NotTo(HaveOccurred())
	var older policy.Run
	g.Expect(json.Unmarshal(text, &older)).To(Succeed())
	g.Expect(older.RecoveryTime()).To(Equal(recovery), "in a sweep of an older version")
}
