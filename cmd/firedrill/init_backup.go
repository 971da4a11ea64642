package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// supplyBackupJob adds the starter job to a cluster's directory that shows no backups. It returns the new files by their paths
// from the plan's directory, or else a warning if the job is needed but cannot be added.
func (a *app) supplyBackupJob(dir *planfile.Directory, cluster string) (written []string, warning string, err error) {
	if slices.Contains(builtInClusters, cluster) {
		return nil, "", nil
	}
	facts, err := drill.ReadCluster(drill.Options{Cluster: cluster})
	if err != nil {
		return nil, "", err
	}
	set, err := facts.Starters(recovery.StarterTemplates())
	if err != nil || !set.LacksBackups() {
		return nil, "", err
	}

	const notAdded = "no backup job was found, and none was added, because "
	relative, err := dir.PathToCluster(cluster)
	if err != nil {
		return nil, "", err
	}
	if !filepath.IsLocal(relative) { // other plans may use it
		return nil, notAdded + cluster + " is outside the plan's directory; to get one, run init in a directory that contains it", nil
	}
	if err := errors.Join(a.checkRunbooksAbsent(dir), dir.CheckAbsent(planfile.BackupSettings), dir.CheckWorkflow(relative)); err != nil {
		return nil, "", err
	}

	names, err := set.AddBackupJob()
	if errors.Is(err, starter.ErrNoFit) {
		return nil, notAdded + err.Error(), nil
	}
	if err != nil {
		return nil, "", fmt.Errorf("add a backup job to %s: %w", cluster, err)
	}
	for _, name := range names {
		written = append(written, filepath.Join(relative, name))
	}
	return written, "", nil
}

// describeBackups fills in what a plan and its README say about the backups. The draft has the cluster's path from the plan.
func describeBackups(draft *planfile.Draft, cluster string) error {
	facts, err := drill.ReadCluster(drill.Options{Cluster: cluster, Kubernetes: draft.Kubernetes})
	if err != nil {
		return err
	}
	set, err := facts.Starters(recovery.StarterTemplates())
	if err != nil {
		return err
	}
	draft.BackupLocations = set.BackupLocations()
	if facts.HasStarterJob() && draft.HasScript("restore.sh") {
		draft.StarterJob = &planfile.StarterJob{
			Settings:        set.BackupSettings(),
			InstallCommands: set.InstallCommands(draft.Cluster, planfile.BackupSettings),
		}
	}
	return nil
}

// sayHowToInstall explains the job that supplyBackupJob has added.
func (a *app) sayHowToInstall(draft planfile.Draft) {
	a.console.Say("no backup job was found, so one was added to %s and its cluster.yaml. Your nodes do NOT have it yet.\n"+
		"If you already have a job, name it in cluster.yaml instead, delete the plan and its runbooks, and run init again.\n"+
		"Otherwise, in the plan's directory:\n"+
		"  1. Install age here and on the nodes, and run: age-keygen -o ~/etcd-backup.key\n"+
		"     Keep a copy of that file in a safe place, away from the nodes. No backup can be read without it.\n"+
		"  2. Set the destination and the public key in %s.\n"+
		"  3. Install the job, which takes a first backup:\n       %s\n"+
		"  4. Run `firedrill cluster diff`, so that `firedrill status` counts the job.",
		draft.Cluster, planfile.BackupSettings, strings.ReplaceAll(draft.StarterJob.InstallCommands, "\n", "\n       "))
}
