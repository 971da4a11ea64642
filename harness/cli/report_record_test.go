package cli

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestRecordShowsChangesAndDrillsThatNeverRan(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	s.call("test data-lost", exitHeld)
	salt := s.nearbyPlan(planfile.Name).Salt()
	checksum := "Runbook salted checksum " + salt.Apply(fmt.Sprintf("%x", sha256.Sum256([]byte(restoreScript))))
	s.expectRecord(checksum, "data-lost passed", "quota-exceeded never run", "Open 13", "the backup interval that the plan states")

	writeInput(t, "runbooks/restore.sh", "#!/bin/bash\n. ./lib.sh\n")
	s.expectRecord(checksum, "data-lost changed since", "quota-exceeded never run", "Open 16")

	s.must(os.Remove(planfile.Name))
	s.expectRecord("cannot judge completeness", "Open 0")
}

func TestRecordReportsADeletedRun(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	s.call("test", exitHeld)
	dir := s.failRestore()
	s.must(os.RemoveAll(dir))
	s.expectRecord("data-lost missing", "the failed run was deleted "+filepath.Base(dir), "1 missing", "Open 3")
	s.call("status", exitInconclusive, "data-lost: the failed run was deleted")

	s.must(os.Rename(planfile.Name, "other.yaml"))
	s.expectRecord("the failed run was deleted", "Open 1")
	s.must(os.Rename("other.yaml", planfile.Name))

	s.must(os.Remove(filepath.Join(defaultRunsDir, results.HistoryFile)))
	s.expectRecord("data-lost missing", "no result from its command")

	writeInput(t, "runbooks/restore.sh", restoreScript)
	s.call("test data-lost", exitHeld)
	s.call("status", exitHeld)
	s.same("a superseded run is missing", strings.Contains(s.stdout.String(), "missing"), "false")
}

// claimPass changes all verdicts in a file to held.
func claimPass(t *testing.T, file string) {
	t.Helper()
	writeInput(t, file, strings.ReplaceAll(fileText(t, file), `"violated"`, `"held"`))
}

func TestRecordIgnoresAnEditedVerdict(t *testing.T) {
	s := newStatusApp(t)
	dir := s.failRestore()
	claimPass(t, filepath.Join(dir, results.Report))
	claimPass(t, filepath.Join(defaultRunsDir, results.HistoryFile))
	s.expectRecord("data-lost failed", "1 failed")
	s.call("status", exitViolated, "evidence of the first failure: "+dir)

	s.must(os.Remove(filepath.Join(dir, "evidence.json")))
	s.expectRecord("data-lost inconclusive", "the evidence cannot be evaluated")
}

func TestRecordEvaluatesRealEvidence(t *testing.T) {
	dir := t.TempDir()
	unzipTo(t, "../../harness/drill/testdata/released/b4bb7dd-real-cause.zip", dir)
	claimPass(t, filepath.Join(dir, results.Report))
	page, said, _ := command(t.Context(), "report", "record", dir)
	expectTexts(t, page+said, "1 failed", "<td>open</td>")
}

func TestRecordKeepsAnOldBackupOpen(t *testing.T) {
	const backup = "sample-backup.db"
	s := newStatusApp(t)
	s.edit("sizes: [32MiB]", "")
	s.call("test", exitHeld)
	s.must(os.Chtimes(backup, time.Time{}, time.Now().Add(-72*time.Hour)))
	s.call("rehearse --max-age 100h", exitHeld)
	s.call("status", exitViolated, "the backup was 3.0 days old; the limit is 25 h")
	s.call("rehearse", exitViolated)

	writeInput(t, backup, fileText(t, backup))
	s.call("rehearse", exitHeld)
	s.call("report record firedrill-runs", exitHeld, "<td>open</td>", "same SHA-256")
	s.call("status", exitViolated, "same SHA-256", "next: firedrill rehearse")

	writeInput(t, backup, "a newer backup")
	s.call("rehearse", exitHeld)
	s.expectRecord("passed when repeated", "Open 0")
	s.call("status", exitHeld)

	s.must(os.Remove(backup))
	s.call("rehearse", exitBroke)
	s.call("status", exitInconclusive, "rehearsal: the run ended without a result")
}

func TestRecordEvaluatesOnlyTheLastOfRepeatedPasses(t *testing.T) {
	s := newStatusApp(t)
	reportedBy := "v0.0.1"
	s.change = func(r *reports.Report) { r.Firedrill = reportedBy }
	s.call("test quota-exceeded", exitHeld)
	reportedBy = version()
	for range 3 {
		s.call("test quota-exceeded", exitHeld)
	}
	dirs, err := filepath.Glob("firedrill-runs/*-quota-exceeded-*")
	s.must(err)

	var evaluated atomic.Int64
	rejudge := s.rejudge
	s.rejudge = func(dir string) (reports.Report, error) {
		evaluated.Add(1)
		return rejudge(dir)
	}
	s.expectRecord("Passed 4", "2 drills the verdict comes from the report, because the same drill has passed again")
	s.same("the evaluated drills, one of them of another version", evaluated.Swap(0), "2")

	s.must(os.Remove(filepath.Join(dirs[3], "evidence.json")))
	s.expectRecord("Passed 3", "1 inconclusive")
	s.same("the evaluated drills if the last proves nothing", evaluated.Load(), "3")
}
