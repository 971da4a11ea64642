package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

func (a *app) updateRunbookCommand() *cobra.Command {
	var cluster, planFile string
	c := &cobra.Command{
		Use:   "update [FILE|DIR...]",
		Short: "update the starter runbooks and the plan's other generated files",
		Long: "Update the plan's starter runbooks, or those that you name: their library, the scripts that you have not edited, and the\n" +
			"facts from the cluster directory. Your own settings and hooks stay. The starter backup job in that directory is updated too.\n" +
			"This command does not connect to your nodes.\n\n" +
			"Without arguments, it also updates the schema, the workflow and the outage page of " + planfile.Name + ", and prints the drills\n" +
			"that a new plan would add. To add the starter backup job to a plan without one, name runbooks/" + planfile.Installer + ".\n\n" +
			"No edit is lost. An edited script, workflow or page stays, and a newer version is written to FILE.new. An edited library\n" +
			"file or schema, edited generated facts, and a starter script without lib are saved as FILE.old, and then replaced.\n\n" +
			"Exit codes: 0 the files are up to date, 1 one needs a merge or does not fit the cluster, 3 internal or usage error.",
		Example: `  # After a change of your nodes, or an upgrade of firedrill
  firedrill cluster diff --update
  firedrill runbook update

  # Update a script without a plan
  firedrill runbook update replace.sh --cluster ./cluster`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, paths []string) error {
			report, err := a.update(c, planFile, cluster, paths)
			return a.printUpdate(c.Context(), report, err)
		},
	}
	c.Flags().StringVar(&cluster, "cluster", "", "take the facts from this `cluster`: a directory, systemd, kubeadm or docker (default: the plan's)")
	config.MarkTypedOnly(c.Flags().Lookup("cluster"))
	addPlanFlag(c, &planFile, "take the cluster and the runbooks from this `file` (default: "+planfile.Name+", if it exists)")
	return c
}

// update takes from the plan what the command line lacks.
func (a *app) update(c *cobra.Command, planFile, cluster string, paths []string) (report updateReport, _ error) {
	isWholePlan := cluster == "" && filepath.Base(planFile) == planfile.Name // the other files belong to the plan of this name
	addsJob := isWholePlan && asksForBackupJob(planFile, paths)
	for _, path := range paths {
		if !exists(path) && !addsJob {
			return report, fmt.Errorf("there is no file or directory %s", words.Quote(path))
		}
	}
	if a.usesPlan(c, planFile, cluster == "" || len(paths) == 0) {
		plan, err := a.readPlan(planFile)
		if err != nil {
			return report, err
		}
		cluster = cmp.Or(cluster, plan.Top.Value("cluster"))
		if isWholePlan && cluster != "" && (len(paths) == 0 || addsJob) {
			return a.updatePlan(plan, addsJob)
		}
		if len(paths) == 0 {
			paths = runbookFilesOf(plan)
		}
	}
	if cluster == "" || len(paths) == 0 {
		err := errors.New("runbook update requires runbooks and their cluster")
		return report, hint.Add(err, "run it next to a %s that has both, or name them: firedrill runbook update FILE --cluster DIR", planfile.Name)
	}

	set, err := starter.Load(drill.Options{Cluster: cluster})
	if err != nil {
		return report, err
	}
	err = report.updateRunbooks(set, cluster, paths)
	return report, err
}

func runbookFilesOf(plan planfile.Plan) (files []string) {
	for _, d := range plan.Disasters {
		if file := filepath.Clean(d.Settings.Value("runbook")); !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// updateReport says what an update has done, and what it leaves to the user.
type updateReport struct {
	starter.Outcome
	notes  []string // on the files that were left alone
	advice []string // paragraphs
	files  []string // those for the repository; some may not exist
}

func (r *updateReport) add(outcome starter.Outcome) {
	r.Changes = append(r.Changes, outcome.Changes...)
	r.Kept = append(r.Kept, outcome.Kept...)
	r.Warnings = append(r.Warnings, outcome.Warnings...)
	r.Problems = append(r.Problems, outcome.Problems...)
}

func (r *updateReport) updateRunbooks(set starter.Set, cluster string, paths []string) error {
	outcome, err := set.Update(paths)
	r.add(outcome)
	r.files = slices.Concat(r.files, paths, filesOfCluster(cluster, nil))
	if err != nil {
		return err
	}

	for _, dir := range paths {
		if target, err := filepath.EvalSymlinks(dir); err == nil { // the library is next to the script itself
			dir = target
		}
		if !isDirectory(dir) {
			dir = filepath.Dir(dir)
		}
		r.files = append(r.files, pathsIn(dir, slices.Collect(maps.Keys(set.Files)))...)
		if err := r.addGitFiles(planfile.ProtectRunbooks(dir)); err != nil {
			return err
		}
	}
	return nil
}

func (r *updateReport) addGitFiles(changed []string, err error) error {
	for _, file := range changed {
		r.Changes = append(r.Changes, "added rules for Git to "+fromWorkingDir(file))
	}
	r.files = append(r.files, changed...)
	return err
}

// printUpdate prints the changes that were made before an error too.
func (a *app) printUpdate(ctx context.Context, r updateReport, err error) error {
	for _, change := range r.Changes {
		a.console.Say("%s", change)
	}
	for _, file := range r.Kept {
		a.console.Say("kept your edits of %s", file)
	}
	for _, note := range r.notes {
		a.console.Say("%s", note)
	}
	for _, warning := range slices.Concat(r.Warnings, r.Problems) {
		a.console.WarnOnce(warning)
	}
	if err != nil {
		return err
	}
	a.warnOfIgnored(ctx, r.files...)
	for _, paragraph := range r.advice {
		a.console.Say("\n%s", paragraph)
	}
	if len(r.advice) > 0 {
		a.console.Say("")
	}

	switch {
	case len(r.Problems) > 0:
		a.code = exitViolated
		a.console.Say("review the warnings above, and then update again")
	case len(r.Changes) == 0:
		a.console.Say("the starter runbooks are up to date")
	default:
		a.console.Say("review the changes, run your drills again, and run a script with --check against your servers")
	}
	return nil
}
