package generate

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// SuppliedJob says what init has done about a cluster without `backup-job`.
type SuppliedJob struct {
	Files   []string // the new ones, by their paths from the plan's directory
	Warning string   // why there are none
}

func noJobBecause(reason string) SuppliedJob {
	return SuppliedJob{Warning: "no backup job was added, because " + reason}
}

// jobOffer says whether a cluster can get the starter job. It is empty if the cluster has that job.
type jobOffer struct {
	add       func() (names []string, _ error) // writes the job into the cluster's directory; nil: it must not be added
	refusal   string
	hasOwnJob bool
}

func (g Generator) backupJobFor(dir *planfile.Directory, cluster string) (jobOffer, error) {
	if slices.Contains(layout.Builtins, cluster) {
		return jobOffer{refusal: cluster + " is a built-in cluster; `firedrill init DIR --from HOSTS` adds one for your nodes"}, nil
	}
	facts, err := drill.ReadCluster(drill.Options{Cluster: cluster, Cache: g.Cache})
	if err != nil {
		return jobOffer{}, err
	}
	if facts.Job != nil {
		return jobOffer{hasOwnJob: !facts.HasStarterJob()}, nil
	}
	set, err := starter.NewSet(recovery.StarterTemplates(), facts)
	if err != nil {
		return jobOffer{}, err
	}
	if reason := set.CheckNeedsBackupJob(); reason != nil {
		return jobOffer{refusal: reason.Error()}, nil
	}

	relative, err := dir.PathToCluster(cluster)
	if err != nil {
		return jobOffer{}, err
	}
	if !filepath.IsLocal(relative) { // other plans may use it
		return jobOffer{refusal: cluster + " is outside the plan's directory; to get one, run init in a directory that contains it"}, nil
	}
	return jobOffer{add: set.AddBackupJob}, nil
}

// SupplyBackupJob adds the starter job to a cluster's directory that shows no backups.
func (g Generator) SupplyBackupJob(dir *planfile.Directory, cluster string) (job SuppliedJob, err error) {
	offer, err := g.backupJobFor(dir, cluster)
	if offer.refusal != "" {
		return noJobBecause(offer.refusal), nil
	}
	if offer.add == nil {
		return job, err
	}
	relative, err := dir.PathToCluster(cluster)
	if err != nil {
		return job, err
	}
	if err := errors.Join(g.CheckRunbooksAbsent(dir), dir.CheckBackupFilesAbsent(), dir.CheckWorkflow(relative)); err != nil {
		return job, err
	}

	names, err := offer.add()
	g.Cache.Clear() // the cluster has changed
	if errors.Is(err, starter.ErrNoFit) {
		return noJobBecause(err.Error() + "; to get one, correct that, delete the new files, and run init again"), nil
	}
	if err != nil {
		return job, fmt.Errorf("add a backup job to %s: %w", cluster, err)
	}
	job.Files = PathsIn(relative, names)
	return job, nil
}

// MentionIn adds to a later error of init that the cluster's directory has changed.
func (j SuppliedJob) MentionIn(err error, cluster string) error {
	if len(j.Files) == 0 {
		return err
	}
	return hint.Add(err, "a backup job was already added to %s and its cluster.yaml; the next init uses it", cluster)
}

// describeBackups fills in what a plan and its README say about the backups. The draft has the cluster's path from the plan.
func (g Generator) describeBackups(draft *planfile.Draft, cluster string) error {
	set, err := Starters(drill.Options{Cluster: cluster, Kubernetes: draft.Kubernetes, Cache: g.Cache})
	if err != nil {
		return err
	}
	draft.BackupLocations = set.BackupLocations()
	if draft.StarterFiles[planfile.Installer] != "" {
		draft.StarterJob = &planfile.StarterJob{
			Settings:       set.BackupSettings(),
			InstallCommand: set.InstallCommands(path.Dir(planfile.BackupSettings), draft.Cluster),
			UnsavedKeys:    set.UnsavedKeys(),
		}
	}
	return nil
}

const moreOnInstalling = "For S3 and for monitoring, read `firedrill help install-the-backup-job`."

// HowToInstall explains the starter job. An import or an earlier init may have put it into the cluster's directory.
func HowToInstall(draft planfile.Draft, job SuppliedJob) string {
	if len(job.Files) == 0 {
		return fmt.Sprintf("%s already has the starter backup job. If it is installed, copy a node's /etc/etcd-backup.conf to %s.\n"+
			"Otherwise, fill in that file, and run: %s\n"+moreOnInstalling, draft.Cluster, planfile.BackupSettings, draft.StarterJob.InstallCommand)
	}
	password := ""
	if draft.NeedsPassword {
		password = "     On each node, write ETCDCTL_USER=NAME:PASSWORD into /etc/etcd-backup.env, readable only by root. The user needs etcd's\n" +
			"     role root. Export the same variable here for the runbooks.\n"
	}
	return fmt.Sprintf("no backup job was found, so one was added to %s and its cluster.yaml. Your nodes do NOT have it yet:\n"+
		"  1. Install age here and on the nodes. Run `age-keygen -o ~/etcd-backup.key`, and keep a copy: no backup opens without it.\n"+
		"     With age 1.4 or later, add -pq=false, so that an older age on the nodes can use the key.\n"+
		"  2. Set the destination and the public key in %s.\n"+password+
		"  3. In the plan's directory, run this command, and then `firedrill cluster diff`:\n       %s\n"+moreOnInstalling,
		draft.Cluster, planfile.BackupSettings, draft.StarterJob.InstallCommand)
}
