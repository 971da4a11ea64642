package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

func (a *app) initCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "init [DIR]",
		Short: "write an example for firedrill test",
		Long: "Write a working firedrill.yaml with its schema, a cluster, two runbooks and a workflow for GitHub Actions, here or into DIR.\n" +
			"In a Git repository, the workflow goes into .github at the repository's root. It overwrites nothing.",
		Example: `  # Write the example, and run its drills
  firedrill init
  firedrill test`,
		Args: usage.Args(0, 1, "takes at most one directory"),
		RunE: func(_ *cobra.Command, args []string) error {
			dir, next := cmp.Or(append(args, ".")...), "firedrill test"
			schema, err := a.planSchema()
			if err != nil {
				return err
			}
			written, err := planfile.WriteExample(dir, schema)
			if err != nil {
				return err
			}
			if dir != "." {
				next = "cd " + words.Quote(dir) + " && " + next
			}
			a.console.Say("wrote:\n  %s\nrun its drills, and then replace the cluster and the runbooks by your own:\n  %s", strings.Join(written.Names, "\n  "), next)
			a.console.Say("the workflow builds firedrill, whose releases and repository are not published:\n" +
				"  push a copy of its source to GitHub, and set the variable FIREDRILL_REPOSITORY, as the workflow's first lines say")
			if !written.InRepository {
				a.console.Say("GitHub reads .github only at the root of a repository:\n" +
					"  if this directory becomes a subdirectory of one, move the workflow to the root, and set its working-directory")
			}
			return nil
		},
	}
}
