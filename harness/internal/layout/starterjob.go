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

// StarterJobScript is the path of that job on a node, without the first slash.
const StarterJobScript = "opt/etcd-backup/backup.sh"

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
