package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestAHeldResultNamesItsLuckInEveryOutput(t *testing.T) {
	const hour = 3_600_000
	r := restored()
	r.Loss = &reports.Loss{LostWrites: 9, BackTo: 300}
	r.RealHosts = []reports.RealHost{{Host: "m1", Names: []string{"oak"}}}
	r.BackupSchedule = &reports.BackupSchedule{Lines: []string{"@weekly"}, Interval: 7 * 24 * hour, RarestInterval: 7 * 24 * hour}
	r.FailedChanges = []reports.FailedChange{{Place: "run.sh:5", Host: "m1", Command: "etcdctl member remove 5a", ExitCode: 1, Output: "member not found"}}
	r.Findings = append(r.Findings, finding(harness.Hazard, harness.Violated, "backups-spread", "all backups lie on m1"))
	for format, text := range map[string]string{
		"screen": render.Style{Brief: true, Width: 80}.Summary(r), "Markdown": render.Markdown(one(r)), "HTML": drillsPage(t, one(r)),
	} {
		for _, want := range []string{
			"Data was rolled back to 0.3 s before the failure, but the backup schedule can lose 7 days; service was down",
			"9 writes were lost. Hazard: all backups lie on oak. The runbook continued after 1 failed change.",
			"run.sh:5 on oak: etcdctl member remove 5a exited with status 1: member not found",
			"can be lost between two runs of the backup job",
		} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%s lacks %q:\n%.1500s", format, want, text)
			}
		}
	}
}

func TestDifferentSchedulesGiveARange(t *testing.T) {
	r := restored()
	r.BackupSchedule = &reports.BackupSchedule{Lines: []string{"@daily", "@hourly"}, Interval: 3_600_000, RarestInterval: 86_400_000}
	if got, want := (render.Style{Width: 300}).Summary(r), "60 min to 24 h of writes can be lost"; !strings.Contains(got, want) {
		t.Errorf("got no %q in:\n%s", want, got)
	}
}
