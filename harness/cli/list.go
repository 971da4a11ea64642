package cli

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) listCommand() *cobra.Command {
	var wanted []string
	c := &cobra.Command{
		Use:   "list",
		Short: "list the scenarios",
		Long: "List the scenarios. The first group is the disasters, for your runbook or your team to recover from. The other scenarios\n" +
			"have a documented recovery, whose source is shown in brackets.",
		Example: `  # List all scenarios
  firedrill list

  # Show their members, deadlines and labels too
  firedrill list -o wide`,
		Args: usage.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			all, err := labelled(a.everyScenario(), wanted)
			if err != nil {
				return err
			}
			// People see the disasters first, because a plan consists of them. JSON has the order of the catalogue.
			shown, err := labelled(slices.Concat(a.disasters, a.scenarios(), a.upgrades), wanted)
			if err != nil {
				return err
			}
			text := a.console.Style.List(shown)
			if a.console.Format == console.Wide {
				text = a.console.Style.WideList(shown)
			}
			return a.console.Result(text, func(w io.Writer) error { return render.ListJSON(w, all) })
		},
	}
	a.console.AddFormatFlags(c, console.Wide)
	c.Flags().StringArrayVar(&wanted, "label", nil, "list only the scenarios that have this `label`; may be repeated, to add more")
	usage.Complete(c, "label", labels(a.scenarios())...)
	return c
}
