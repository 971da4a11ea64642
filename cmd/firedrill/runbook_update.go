package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

func (a *app) updateRunbookCommand() *cobra.Command {
	var cluster, planFile string
	c := &cobra.Command{
		Use:   "update [FILE|DIR...]",
		Short: "update the starter runbooks, and keep your settings",
		Long: "Update the plan's starter runbooks, or those that you name: their library, the scripts that you have not edited, and the\n" +
			"facts from the cluster directory. Your own settings and hooks stay. The starter backup job in that directory is updated too.\n" +
			"This command does not connect to your nodes.\n\n" +
			"No edit is lost. An edited script stays, and a newer version is written to FILE.new. An edited library file, edited\n" +
			"generated facts, and a starter script without lib are saved as FILE.old, and then replaced.\n\n" +
			"Exit codes: 0 the runbooks are up to date, 1 one needs a merge or does not fit the cluster, 3 internal or usage error.",
		Example: `  # After a change of your nodes, or an upgrade of firedrill
  firedrill cluster diff --update
  firedrill runbook update

  # Update a script without a plan
  firedrill runbook update replace.sh --cluster ./cluster`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, paths []string) error {
			for _, path := range paths {
				if !exists(path) {
					return fmt.Errorf("there is no file or directory %s", words.Quote(path))
				}
			}
			if a.usesPlan(c, planFile, cluster == "" || len(paths) == 0) {
				plan, err := a.readPlan(planFile)
				if err != nil {
					return err
				}
				cluster = cmp.Or(cluster, plan.Top.Value("cluster"))
				if len(paths) == 0 {
					paths = runbookFilesOf(plan)
				}
			}
			if cluster == "" || len(paths) == 0 {
				err := errors.New("runbook update requires runbooks and their cluster")
				return hint.Add(err, "run it next to a %s that has both, or name them: firedrill runbook update FILE --cluster DIR", planfile.Name)
			}
			return a.updateRunbooks(cluster, paths)
		},
	}
	c.Flags().StringVar(&cluster, "cluster", "", "take the facts from this `cluster`: a directory, systemd, kubeadm or docker (default: the plan's)")
	config.MarkTypedOnly(c.Flags().Lookup("cluster"))
	addPlanFlag(c, &planFile, "take the cluster and the runbooks from this `file` (default: "+planfile.Name+", if it exists)")
	return c
}

func runbookFilesOf(plan planfile.Plan) (files []string) {
	for _, d := range plan.Disasters {
		if file := filepath.Clean(d.Settings.Value("runbook")); !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

func (a *app) updateRunbooks(cluster string, paths []string) error {
	set, err := starter.Load(drill.Options{Cluster: cluster})
	if err != nil {
		return err
	}
	outcome, err := set.Update(paths)
	for _, change := range outcome.Changes {
		a.console.Say("%s", change)
	}
	for _, file := range outcome.Kept {
		a.console.Say("kept your edits of %s", file)
	}
	for _, warning := range slices.Concat(outcome.Warnings, outcome.Problems) {
		a.console.WarnOnce(warning)
	}

	switch {
	case err != nil:
		return err
	case len(outcome.Problems) > 0:
		a.code = exitViolated
	case len(outcome.Changes) == 0:
		a.console.Say("the starter runbooks are up to date")
	default:
		a.console.Say("review the changes, run your drills again, and run a script with --check against your servers")
	}
	return nil
}
