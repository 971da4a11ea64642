package main

import (
	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
)

func (a *app) checkCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "check DIR",
		Short: "judge the stored evidence of a drill again",
		Long: "Judge the evidence in a run directory again, and print the result. No cluster is started.\n\n" +
			"Exit codes: 0 every promise held, 1 one was violated, 2 inconclusive, 3 firedrill failed or the command was wrong.",
		Example: `  # Show every finding of the latest drill
  firedrill check firedrill-runs/latest --verbose`,
		Args: usage.OneArg,
		RunE: func(_ *cobra.Command, args []string) error {
			report, err := a.rejudge(args[0])
			if err != nil {
				return err
			}
			a.code = codeOf(report.Verdict)
			return a.console.Result(a.console.Summary(report), console.Line(report))
		},
	}
	a.console.AddFormatFlags(c)
	a.verboseFlag(c)
	return c
}
