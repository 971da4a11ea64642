package workstation

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestATeamIsToldToCopyABackupFromAHost(t *testing.T) {
	const (
		command = "/opt/runbook/restore.sh /b/1.db"
		onM1    = " (copy it to m1, and run it there)"
	)
	onM2 := harness.BackupFile{Host: "m2", Path: "/b/1.db", Revision: 10}
	for name, c := range map[string]struct {
		file          harness.BackupFile
		arg, on, want string
	}{
		"on the workstation":  {onM2, runbook.Backup, "", command + " (if the workstation lacks /b/1.db, first copy that file from m2)"},
		"before a deletion":   {onM2, runbook.BackupBeforeDeletion, "", command + " (if the workstation lacks /b/1.db, first copy that file from m2)"},
		"on a different host": {onM2, runbook.Backup, "m1", command + onM1 + " (if m1 lacks /b/1.db, first copy that file from m2)"},
		"on the same host":    {harness.BackupFile{Host: "m1", Path: "/b/1.db"}, runbook.Backup, "m1", command + onM1},
		"in a bucket":         {harness.BackupFile{Path: "s3://b/1.db"}, runbook.Backup, "", "/opt/runbook/restore.sh s3://b/1.db"},
		"lost":                {harness.BackupFile{Host: "m2", Path: "/b/1.db", Lost: true}, runbook.Backup, "", command},
		"no placeholder":      {onM2, "latest", "", "/opt/runbook/restore.sh latest"},
	} {
		s := site.New(&record.Recorder{}, site.Cluster{}, harness.BackupJob{}, func(*site.Site) site.Provider { return nil })
		s.Recorder.Begin(harness.Evidence{})
		s.Recorder.Mark(harness.ProcedureBegan)
		s.Recorder.SetBackupJob(harness.BackupJobRecord{Files: []harness.BackupFile{c.file}})
		s.Recorder.SetDeletion(harness.Deletion{Revision: 20})
		rb := &runbook.Runbook{Name: "restore.sh", Options: runbook.Options{Args: []string{c.arg}, On: c.on}, StartHosts: []string{c.on}}

		if got := (TeamRunbooks{rb}).Command(s, &layout.Cluster{}, rb); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
