package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// planUpdate brings a plan that init has written up to date. It never changes the plan's own file.
type planUpdate struct {
	*app
	plan    planfile.Plan
	cluster string
	dir     *planfile.Directory
	report  updateReport
}

// runbookDirOf returns the directory in which init writes the runbooks of a plan.
func runbookDirOf(planFile string) string {
	return filepath.Join(filepath.Dir(planFile), planfile.RunbookDir)
}

// asksForBackupJob reports whether the only path is the installer of a plan that lacks it.
func asksForBackupJob(planFile string, paths []string) bool {
	installer := filepath.Join(runbookDirOf(planFile), planfile.Installer)
	return len(paths) == 1 && fromWorkingDir(paths[0]) == fromWorkingDir(installer) && !exists(installer)
}

// updatePlan updates all generated files of a plan. After an error, the report has the changes that were made.
func (a *app) updatePlan(plan planfile.Plan, addsJob bool) (updateReport, error) {
	schema, err := a.planSchema()
	if err != nil {
		return updateReport{}, err
	}
	dir, err := planfile.OpenDirectory(filepath.Dir(plan.Path), schema)
	if err != nil {
		return updateReport{}, err
	}
	u := &planUpdate{app: a, plan: plan, cluster: plan.Top.Value("cluster"), dir: dir}
	err = u.run(addsJob)
	return u.report, err
}

func (u *planUpdate) run(addsJob bool) error {
	var job suppliedJob
	if addsJob {
		var err error
		if job, err = u.addBackupJob(); err != nil {
			return err
		}
	}
	set, err := starter.Load(drill.Options{Cluster: u.cluster})
	if err != nil {
		return err
	}
	err = u.report.updateRunbooks(set, u.cluster, runbookFilesOf(u.plan))
	if err != nil && !errors.Is(err, starter.ErrNoFit) { // a team with only its own runbooks still has a workflow
		return err
	}

	draft, err := u.todaysDraft()
	if err != nil {
		return err
	}
	if err := u.renewOtherFiles(set, draft); err != nil {
		return err
	}
	if err := u.report.addGitFiles(u.dir.ProtectCluster(draft.Cluster)); err != nil {
		return err
	}
	if len(job.files) > 0 {
		u.report.advice = append(u.report.advice, howToInstall(draft, job))
	}
	return errors.Join(u.offerBackupJob(draft), u.offerNewDrills(draft))
}

func (u *planUpdate) hasLibrary() bool { return planfile.HasLibrary(runbookDirOf(u.plan.Path)) }

func (u *planUpdate) addBackupJob() (job suppliedJob, _ error) {
	if !u.hasLibrary() {
		err := fmt.Errorf("the installer of the backup job needs the library of the starter runbooks in %s", runbookDirOf(u.plan.Path))
		return job, hint.Add(err, "run `firedrill runbook update` first")
	}
	offer, err := u.backupJobFor(u.dir, u.cluster)
	switch {
	case err != nil:
		return job, err
	case offer.refusal != "":
		return job, errors.New(noJobBecause(offer.refusal).warning)
	case offer.hasOwnJob:
		return job, errors.New(noJobBecause("cluster.yaml already has a `backup-job`").warning)
	case offer.add == nil: // only the installer is missing
		return job, nil
	}

	names, err := offer.add()
	if err != nil {
		return job, fmt.Errorf("add a backup job to %s: %w", u.cluster, err)
	}
	job.files = pathsIn(u.cluster, names)
	for _, file := range job.files {
		u.report.Changes = append(u.report.Changes, "created "+file)
	}
	u.report.Changes = append(u.report.Changes, "updated "+filepath.Join(u.cluster, "cluster.yaml"))
	if interval, isSet := u.plan.Policy["interval"]; isSet {
		u.report.Warnings = append(u.report.Warnings, interval.Place+": remove `interval` once the backup job is installed, because its timer sets it")
	}
	return job, nil
}

// todaysDraft returns what init would write for the plan's cluster.
func (u *planUpdate) todaysDraft() (planfile.Draft, error) {
	u.cache = new(drill.InputCache) // the cluster may have changed
	draft, _, err := u.draftForCluster(u.dir, u.cluster)
	return draft, err
}

func (u *planUpdate) renewOtherFiles(set starter.Set, draft planfile.Draft) error {
	draft.Runbooks = slices.DeleteFunc(slices.Clone(draft.Runbooks), func(r planfile.Runbook) bool {
		return !set.Review(filepath.Join(runbookDirOf(u.plan.Path), r.File), false).IsStarter
	})
	update, err := u.dir.Update(draft)
	if err != nil {
		return err
	}
	outcome, err := set.Renew(update.Renewals)
	outcome.Kept = update.Kept
	outcome.Warnings = append(outcome.Warnings, update.Warnings...)
	u.report.add(outcome)
	u.report.notes = update.Notes
	u.report.files = append(u.report.files, update.Files...)
	return err
}

func (u *planUpdate) offerBackupJob(draft planfile.Draft) error {
	if draft.HasBackupJob {
		return nil
	}
	offer, err := u.backupJobFor(u.dir, u.cluster)
	advice := "the plan tests no backup job; `firedrill help test-your-backup-job` says how to add yours"
	if offer.add != nil && draft.StarterFiles != nil && u.hasLibrary() {
		installer := filepath.Join(runbookDirOf(u.plan.Path), planfile.Installer)
		advice += ".\nIf you have none, add the starter job and its installer:\n  " + commandToUpdatePlan(u.plan) + " " + words.Quote(installer)
	}
	u.report.advice = append(u.report.advice, advice)
	return err
}

func (u *planUpdate) offerNewDrills(draft planfile.Draft) error {
	drills, entries, err := u.planReader(u.plan.Path).NewDrills(u.plan, draft)
	if len(drills) > 0 {
		u.report.advice = append(u.report.advice, fmt.Sprintf("a new plan also has these drills:\n  %s\n"+
			"to add them, merge these entries into %s, and update again:\n\n%s", strings.Join(drills, "\n  "), u.plan.Path, strings.TrimSpace(entries)))
	}
	return err
}
