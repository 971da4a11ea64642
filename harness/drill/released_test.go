package drill_test

import (
	"archive/zip"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// TestReleasedEvidence judges evidence that the released versions stored, and expects each
// verdict that they gave. The files in testdata/released are run directories of small drills,
// without backups and without the disks of hosts. Those with no commit in their name are of 84e0520.
func TestReleasedEvidence(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/released/*.zip")
	if err != nil || len(files) == 0 {
		t.Fatalf("no stored evidence: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			dir := unzipEvidence(t, file)
			var then reports.Report
			if err := json.Unmarshal([]byte(read(t, filepath.Join(dir, "report.json"))), &then); err != nil {
				t.Fatal(err)
			}
			now, err := drill.Rejudge(dir)
			if err != nil {
				t.Fatal(err)
			}
			if now.Verdict != then.Verdict {
				t.Errorf("got the verdict %s, want the stored %s", now.Verdict, then.Verdict)
			}
			if diff := cmp.Diff(verdicts(then), verdicts(now)); diff != "" {
				t.Errorf("findings (- then, + now): %s", diff)
			}
			secondJudge(t, dir)
		})
	}
}

// In this drill of a sound runbook, an unanswered delete took effect at the survivor's last revision. 34ccbfc1 called it violated.
func TestUnansweredDeleteAtTheRecoveryPointHolds(t *testing.T) {
	t.Parallel()
	report, err := drill.Rejudge(unzipEvidence(t, "testdata/released/corrected/34ccbfc1-unanswered-delete.zip"))
	if err != nil {
		t.Fatal(err)
	}
	if got := verdicts(report)["promise linearizable"]; got != harness.Held || report.Verdict != harness.Held {
		t.Errorf("got a drill that is %s and linearizable %s, want both held", report.Verdict, got)
	}
}

func unzipEvidence(t *testing.T, file string) string {
	t.Helper()
	stored, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	defer stored.Close()
	dir := t.TempDir()
	if err := os.CopyFS(dir, stored); err != nil {
		t.Fatal(err)
	}
	return dir
}

// secondJudge has etcd's own model judge the evidence, which for 84e0520 has no such check. In all of it clients were
// told the truth, whatever the recovery did.
func secondJudge(t *testing.T, dir string) {
	t.Helper()
	ev, done, err := drill.OpenEvidence(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := done(); err != nil {
			t.Error(err)
		}
	}()
	want := harness.Held
	if _, err := os.Stat(filepath.Join(dir, "final.bin")); err != nil {
		want = harness.Inconclusive // nobody knows what was there at the end
	}
	if r := (check.Linearizable{}).Judge(ev); r.Verdict != want {
		t.Errorf("etcd's own model: %s, want %s: %s", r.Verdict, want, r.Detail)
	}
}

func verdicts(r reports.Report) map[string]harness.Verdict {
	by := map[string]harness.Verdict{}
	for _, f := range r.Findings {
		by[string(f.Kind)+" "+f.Check] = f.Verdict
	}
	return by
}
