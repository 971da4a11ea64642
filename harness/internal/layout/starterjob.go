package layout

import (
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
)

// The files that a drill supplies for the backup job of `firedrill init`, in the place of the user's own.
const (
	StarterJobSettings = "/etc/etcd-backup.conf" // on the job's hosts: the destination and the public key
	StarterJobKey      = "etcd-backup.key"       // in the home directory on the workstation: the private key
)

// The paths of that job on a node, without the first slash.
const (
	StarterJobScript  = "opt/etcd-backup/backup.sh"
	StarterJobFacts   = "opt/etcd-backup/facts.bash"
	StarterJobService = "etc/systemd/system/etcd-backup.service"
	StarterJobTimer   = "etc/systemd/system/etcd-backup.timer"
	StarterJobSuccess = "var/lib/etcd-backup.succeeded" // exists only if the last run has succeeded, and has its time
)

// StarterJobTemplate is the source of that job's script in recovery/starter. The script's last line names it.
const StarterJobTemplate = "backup/backup.sh"

// StarterJobInstaller is the script, next to the runbooks, with which the user installs that job.
const StarterJobInstaller = "install-backup.sh"

// StarterJobStore is the default destination of that job in a drill.
const StarterJobStore = "/mnt/etcd-backups"

// StarterJobEntry declares that job in cluster.yaml.
const StarterJobEntry = `
# The backup job that "firedrill init" has written. If you use another one, name it here instead.
backup-job:
  timer: etcd-backup.timer
  starter: true               # drills give it their own key and destination
  files: [` + StarterJobStore + `]  # that destination is simulated. If yours is in S3, write s3://etcd-backups/drill.
`

// HasStarterJob reports whether the cluster's backup job is the one that `firedrill init` writes.
func (c *Cluster) HasStarterJob() bool { return c.Job != nil && c.Job.Starter }

// NamesBackups reports whether cluster.yaml has a backup job, or another path for the backup than the default.
func (c *Cluster) NamesBackups() bool { return c.Job != nil || c.Backup != defaultBackup }

// completeStarter puts the directory of the starter job on network storage, which the job requires.
func (j *BackupJob) completeStarter() error {
	if j.Timer == "" || len(j.Files) != 1 || j.Decrypt != "" {
		return errors.New("with `starter` requires `timer` and one location in `files`, and accepts no `decrypt`")
	}
	if !harness.InS3(j.Files[0]) {
		j.Volumes = map[string]string{"backups": j.Files[0]}
	}
	return nil
}
