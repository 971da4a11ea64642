package cli

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) listCommand() *cobra.Command {
	var wanted []string
	c := &cobra.Command{
		Use:   "list",
		Short: "list the disasters and the published procedures",
		Long: "List the scenarios. The disasters come first: your runbook or your team must recover from them. The other scenarios\n" +
			"run a published procedure, whose document is shown in brackets.",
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
			groups := a.scenarioGroups(all)
			text := listUnderHeadings(a.console.Style, groups)
			if a.console.Format == console.Wide {
				var shown []harness.Scenario
				for _, g := range groups {
					shown = append(shown, g.scenarios...)
				}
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

// scenarioGroup is the scenarios under one heading of the list.
type scenarioGroup struct {
	heading   string
	scenarios []harness.Scenario
}

// scenarioGroups sorts the selected scenarios under their headings, and leaves out a heading without any.
func (a *app) scenarioGroups(selected []harness.Scenario) (groups []scenarioGroup) {
	wanted := names(selected)
	for _, g := range []scenarioGroup{
		{"Disasters, for your runbook or your team to recover from", a.disasters},
		{"Published procedures, which need no runbook", a.scenarios()},
		{"Upgrades, which need two versions of etcd", a.upgrades},
	} {
		g.scenarios = slices.DeleteFunc(slices.Clone(g.scenarios), func(sc harness.Scenario) bool { return !slices.Contains(wanted, sc.Name) })
		if len(g.scenarios) > 0 {
			groups = append(groups, g)
		}
	}
	return groups
}

func listUnderHeadings(style render.Style, groups []scenarioGroup) string {
	var lists []string
	for _, g := range groups {
		lists = append(lists, g.heading+":\n"+style.List(g.scenarios))
	}
	return strings.Join(lists, "\n")
}
