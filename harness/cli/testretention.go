package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// assignRetention tells each job whether it tests the retention of the backup job. A drill that has failed with those tests keeps
// them, because a pass without them would not show that the failure is fixed.
func (a *app) assignRetention(test *cobra.Command, plan planfile.Plan, runsDir string, jobs []batch.Job) {
	retentionDrill := a.retentionDrill(test, plan)
	if retentionDrill == "" {
		return
	}
	failed := a.failedWithRetention(test, runsDir)
	for _, j := range jobs {
		if titles := j.Titles(); len(except(titles, failed)) == len(titles) {
			j.Options.Batch.RetentionDrill = retentionDrill
			j.Options.Batch.OmitsRetention = titles[0] != retentionDrill
		}
	}
}

func (a *app) failedWithRetention(test *cobra.Command, runsDir string) []string {
	if !exists(runsDir) {
		return nil
	}
	stored := a.collection(test, a.rejudge, []string{runsDir})
	stored.MayBeEmpty = true
	stored.Warn = func(string) {} // status reports results that cannot be read
	defer stored.Close()
	if stored.Open(test.Context()) != nil {
		return nil
	}
	return status.FailedWithRetention(stored)
}

// retentionDrill returns the title of the one drill of a plan that runs the backup job among old backups, and while etcd is down.
// It is the first drill that can, whichever drills the command selects, so that test and status agree. The result is "" if the
// cluster has no job, or if no drill is certain to run it after the recovery. No drill omits those runs then.
func (a *app) retentionDrill(test *cobra.Command, plan planfile.Plan) string {
	for _, d := range plan.Disasters {
		r, isWanted, err := a.requestOfEntry(test, plan, d)
		if err != nil || !isWanted || !exists(r.options.runbook.path) { // an error stops only a command that selects this disaster
			continue
		}
		if cluster, err := drill.ReadCluster(r.options.drill); err != nil || cluster.Job == nil {
			return "" // all disasters have the same cluster
		}

		aims, _ := r.options.aims(r.scenario) // as above
		for _, aim := range aims {
			if j := (batch.Job{Scenario: r.scenario, Options: aim.drill}); runsJobAfterRecovery(j) {
				return j.Titles()[0]
			}
		}
	}
	return ""
}

// runsJobAfterRecovery reports whether a drill without a complication is certain to have the check backup-job-works. Unlike
// drill.Checks, it does not parse the runbook.
func runsJobAfterRecovery(j batch.Job) bool {
	mayLoseJob := drill.ReplacementOf(j.Scenario, j.Options) == harness.ReplacementNone
	return !mayLoseJob && slices.Contains(j.Scenario.Promises, harness.Check(check.BackupJobWorks{}))
}
