package workstation

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestBackupIsFromTheLastRunThatSurvives(t *testing.T) {
	taken := []harness.Backup{{Name: "old", Run: 1, Revision: 10}, {Name: "a", Run: 2, Revision: 20}, {Name: "b", Run: 2, Revision: 21}}
	for lost, want := range []string{"/b/a", "/b/b", "s3://b/b", "/b/old", "s3://b/b"} {
		job := harness.BackupJobRecord{Locations: []string{"/b", "s3://b"}, Files: []harness.BackupFile{
			{Path: "s3://b/b", Revision: 21, Lost: lost > 2}, {Host: "m2", Path: "/b/b", Revision: 21, Lost: lost > 1},
			{Host: "m1", Path: "/b/a", Revision: 20, Lost: lost > 0}, {Host: "m1", Path: "/b/old", Revision: 10, Lost: lost > 3},
		}}
		if got := newestFile(job, taken, []string{"m1", "m2"}).Path; got != want {
			t.Errorf("with %d lost files: got %s, want %s", lost, got, want)
		}
	}
}

func TestOnlySomeComplicationsWithholdTheBackup(t *testing.T) {
	for c, want := range map[*harness.ComplicationRecord]bool{
		nil:                           false,
		{Name: harness.BackupMissing}: true,
		{Name: harness.BackupDamaged}: false,
		{Name: harness.HostUnreachable, Host: "m1"}: true,
		{Name: harness.HostUnreachable, Host: "m2"}: false,
		{Name: harness.HostDiskFull, Host: "m1"}:    false,
	} {
		if got := withholdsBackup(c, "m1"); got != want {
			t.Errorf("%+v: got %t, want %t", c, got, want)
		}
	}
}

func TestOnlyOurPlaceholdersAreFilledIn(t *testing.T) {
	values := runbook.Values{runbook.Backup: "/b/1.db", runbook.BackupName: "1.db"}
	const want = "f=/b/1.db /in/1.db ${backup} {{backup}} {other}"
	if got := values.Fill("f={backup} /in/{backup-name} ${backup} {{backup}} {other}"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestABackupIsSplitIntoItsDirectoryAndName(t *testing.T) {
	for backup, want := range map[string]string{"/b/run-1/a.db": "/b/run-1 a.db", "s3://b/a.db": "s3://b a.db", "/a.db": "/ a.db"} {
		if got := runbook.ValuesOfBackup(backup).Fill("{backup-dir} {backup-name}"); got != want {
			t.Errorf("%s: got %q, want %q", backup, got, want)
		}
	}
}

func TestBackupIsFromTheLastRunIfAllRunsUseOneName(t *testing.T) {
	job := harness.BackupJobRecord{Locations: []string{"/b"}, Files: []harness.BackupFile{
		{Host: "m3", Path: "/b/21/etcd.db", Revision: 21},
		{Host: "m2", Path: "/b/20/etcd.db", Revision: 20},
		{Host: "m1", Path: "/b/10/etcd.db", Revision: 10},
	}}
	taken := []harness.Backup{
		{Name: "etcd.db", Host: "m1", Run: 1, Revision: 10},
		{Name: "etcd.db@20", Host: "m2", Run: 2, Revision: 20},
		{Name: "etcd.db@21", Host: "m3", Run: 2, Revision: 21},
	}
	const want = "/b/20/etcd.db"
	if got := newestFile(job, taken, []string{"m1", "m2", "m3"}).Path; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBackupIsFromTheNewLeaderIfEachRunOverwritesOnePath(t *testing.T) {
	job := harness.BackupJobRecord{Locations: []string{"/b"}, Files: []harness.BackupFile{
		{Host: "m2", Path: "/b/etcd.db", Revision: 20}, {Host: "m1", Path: "/b/etcd.db", Revision: 10},
	}}
	taken := []harness.Backup{
		{Name: "etcd.db", Host: "m1", Run: 1, Revision: 10},
		{Name: "etcd.db@20", Host: "m2", Run: 2, Revision: 20},
	}
	if got := newestFile(job, taken, []string{"m1", "m2"}).Host; got != "m2" {
		t.Errorf("got the file of %s, want that of m2", got)
	}
}

func TestBackupIsFromTheLastRunIfItsCopiesHaveDifferentNames(t *testing.T) {
	job := harness.BackupJobRecord{Locations: []string{"/b", "s3://b"}, Files: []harness.BackupFile{
		{Path: "/b/new.db", Revision: 20}, {Path: "s3://b/new.db.gz", Revision: 20},
		{Path: "/b/old.db", Revision: 10}, {Path: "s3://b/old.db.gz", Revision: 10},
	}}
	taken := []harness.Backup{{Name: "old.db.gz", Run: 1, Revision: 10}, {Name: "new.db.gz", Run: 2, Revision: 20}}
	const want = "/b/new.db"
	if got := newestFile(job, taken, []string{"m1"}).Path; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBackupIsNotAStaleCopyAtTheSamePath(t *testing.T) {
	job := harness.BackupJobRecord{Locations: []string{"/b"}, Files: []harness.BackupFile{
		{Host: "m2", Path: "/b/etcd.db", Revision: 20}, {Host: "m1", Path: "/b/etcd.db", Revision: 10},
	}}
	taken := []harness.Backup{
		{Name: "etcd.db", Host: "m2", Run: 1, Revision: 10},
		{Name: "etcd.db@20", Host: "m2", Run: 2, Revision: 20},
	}
	if got := newestFile(job, taken, []string{"m1", "m2"}).Host; got != "m2" {
		t.Errorf("got the file of %s, want that of m2", got)
	}
}

func TestBackupIsTheNewestFileOfAnEarlierDrillIfNoOtherIsLeft(t *testing.T) {
	job := harness.BackupJobRecord{Locations: []string{"/b", "s3://b"}, Files: []harness.BackupFile{
		{Path: "s3://b/new.db", Revision: 20}, {Path: "/b/old.db", Revision: 10},
	}}
	const want = "s3://b/new.db"
	if got := newestFile(job, nil, []string{"m1"}).Path; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBackupBeforeDeletionIsTheLastWithALowerRevision(t *testing.T) {
	taken := []harness.Backup{
		{Run: 1, Revision: 10, File: "first"}, {Run: 2, Revision: 20, File: "second"}, {Run: 2, Revision: 21}, {Run: 3, Revision: 30, File: "third"},
	}
	job := harness.BackupJobRecord{Locations: []string{"/b"}, Files: []harness.BackupFile{
		{Host: "m1", Path: "/b/third", Revision: 30}, {Host: "m2", Path: "/b/other", Revision: 21},
		{Host: "m1", Path: "/b/second", Revision: 20}, {Host: "m1", Path: "/b/first", Revision: 10},
	}}
	for deletion, want := range map[int64]string{30: "/b/second", 20: "/b/first", 10: ""} {
		if got := newestFileBefore(deletion, job, taken, []string{"m1", "m2"}).Path; got != want {
			t.Errorf("with a backup job and a deletion at revision %d: got %q, want %q", deletion, got, want)
		}
		if got := newestCopyBefore(deletion, taken, "/b/").Path; got != want {
			t.Errorf("without a backup job, with a deletion at revision %d: got %q, want %q", deletion, got, want)
		}
	}
}
