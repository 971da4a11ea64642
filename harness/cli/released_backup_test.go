package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// releasedBackup unpacks an archive that the starter backup job of 2a8ddb1 wrote, and returns it with its private key.
//
// That release ran `firedrill init --cluster ./cluster` on a copy of testdata/starters/cluster, and then the plan's drill in which
// every host is lost. The archive is m1's first one, copied from the workstation before the disaster. It has files.tar.gz, with
// m1's settings and certificates, and then snapshot.db, whose keys begin with /firedrill/d246aa74. The certificates expire on
// 4 January 2028. The drill generated all keys, so they protect nothing else.
func releasedBackup(t *testing.T) (archive, key string) {
	t.Helper()
	dir := t.TempDir()
	unzipTo(t, "testdata/released/2a8ddb1-backup.zip", dir)
	return filepath.Join(dir, "etcd-20270104T013656Z-m1.tar.age"), filepath.Join(dir, "etcd-backup.key")
}

// A rehearsal finds and unpacks a backup in this way.
func TestReleasedBackupOpensWithItsKey(t *testing.T) {
	t.Parallel()
	archive, key := releasedBackup(t)
	unpacking := snapshot.Unpacking{AgeIdentity: key}
	source, err := snapshot.Locate(t.Context(), filepath.Dir(archive), snapshot.Query{Unpacking: unpacking})
	if err != nil {
		t.Fatal(err)
	}
	defer source.Close()
	copied, err := source.Fetch(t.Context(), snapshot.Options{Unpacking: unpacking})
	if err != nil {
		t.Fatal(err)
	}
	defer copied.File.Close()

	const wantRevision = 1_001_869 // as the release's timeline has it
	wantMembers := []string{"m1", "m2", "m3"}
	facts, err := dataset.ExamineFile(copied.File)
	if err != nil || facts.Revision != wantRevision || !slices.Equal(facts.Members, wantMembers) {
		t.Errorf("got %+v and the error %v, want the revision %d of %v", facts, err, wantRevision, wantMembers)
	}
}

// newReleasedBackupApp is an app in the directory of that drill, with the starter backup job, the runbooks' library, and the
// drill's result. The output of that release's status lies next to it.
func newReleasedBackupApp(t *testing.T) *planApp {
	released := releasedResults(t)
	p := newPlanApp(t)
	p.rejudge = drill.Rejudge
	p.clock = func() time.Time { return time.Date(2027, time.January, 4, 1, 42, 10, 349623853, time.UTC) } // as in that status
	t.Chdir(filepath.Join(released, "results", "plan-backup-job"))

	run := filepath.Join(defaultRunsDir, "20270104-013614-quorum-lost-d246aa74")
	if err := os.Rename(filepath.Join(released, "drills", "real-total-loss"), run); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir("out", 0o700); err != nil { // the run directory of the app's drills
		t.Fatal(err)
	}
	return p
}

func TestReleasedPlanWithTheBackupJobGivesItsDrills(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedBackupApp(t)
	p.call("test", exitHeld)

	jobs := map[string]int{}
	for _, j := range p.jobs {
		runbook := filepath.Base(j.Options.RunbookName)
		jobs[runbook]++
		if jobs[runbook] > 1 {
			continue
		}
		if err := drill.Validate(j.Scenario, j.Options); err != nil {
			t.Errorf("%s: %v", runbook, err)
		}
	}
	p.same("the jobs of each runbook", jobs, "map[free-quota.sh:1 rebuild.sh:3 replace-member.sh:8 restore.sh:3]")
}

// That release has computed its checksums in another way, so its pass shows as changed, and has no recovery time.
func TestReleasedStatusWithTheBackupJobKeepsItsKeys(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedBackupApp(t)
	p.call("status", exitInconclusive, "0 of 16 drills passed and current", "changed since")
	p.call("status --json", exitInconclusive)
	stored := storedRecoveryTime.ReplaceAll(readStored(t, "../status-backup-job.json"), nil)
	stored = bytes.ReplaceAll(stored, []byte(`"passed"`), []byte(`"changed since"`))
	expectKeptOf(t, "status-backup-job.json", stored, json.RawMessage(p.stdout.Bytes()), noSentences)
}

func TestReleasedLibraryAndBackupJobCanBeUpdated(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newReleasedBackupApp(t)
	p.call("runbook update", exitHeld)
	p.call("runbook update", exitHeld, "up to date")
	p.call("test data-lost", exitHeld)
}
