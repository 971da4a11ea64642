package main

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) explainCommand() *cobra.Command {
	var members int
	var skipped []string
	c := &cobra.Command{
		Use:   "explain NAME",
		Short: "show a scenario's fault, recovery steps and promises",
		Long:  "Show a scenario's fault, its promises, and the document's steps beside the commands that a drill runs.",
		Example: `  # Show how a snapshot is restored
  firedrill explain etcd-snapshot-restore

  # Show the same for five members
  firedrill explain etcd-snapshot-restore --members 5`,
		Args:              usage.OneArg,
		ValidArgsFunction: a.completeNames,
		RunE: func(_ *cobra.Command, args []string) error {
			sc, err := a.named(args[0])
			if err != nil {
				return err
			}
			if members != 0 {
				if err := a.validateSize(sc, members); err != nil {
					return hint.Add(err, "firedrill explain %s shows it for %d", sc.Name, sc.Given.Members)
				}
			}
			if sc, _, err = a.skip(sc, members, skipped); err != nil {
				return err
			}
			sc = sc.WithMembers(members)
			if sc.NeedsRecovery {
				promises, hazards := drill.RunbookChecks(sc)
				sc.Promises, sc.Hazards = slices.Concat(sc.Promises, promises), slices.Concat(sc.Hazards, hazards)
			}
			text, err := a.console.Style.Explain(sc)
			if err != nil {
				return err
			}
			return a.console.Result(text, func(w io.Writer) error { return render.ExplainJSON(w, sc) })
		},
	}
	a.console.AddFormatFlags(c)
	c.Flags().IntVar(&members, "members", 0, "show the scenario for a cluster of `n` members (default: set by the scenario)")
	a.skipStepFlag(c, &skipped)
	return c
}
