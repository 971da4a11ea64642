package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) listCommand() *cobra.Command {
	var label string
	c := &cobra.Command{
		Use:   "list",
		Short: "list the scenarios",
		Args:  usage.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			all, err := labelled(a.everyScenario(), label)
			if err != nil {
				return err
			}
			switch {
			case a.console.JSON():
				return render.ListJSON(a.console.Out, all)
			case a.console.Format == console.Wide:
				a.console.Print(a.console.Style.WideList(all))
			default:
				a.console.Print(a.console.Style.List(all))
			}
			return nil
		},
	}
	a.console.AddFormatFlags(c, console.Wide)
	c.Flags().StringVar(&label, "label", "", "list only scenarios with this label")
	usage.Complete(c, "label", labels(a.scenarios())...)
	return c
}

func (a *app) explainCommand() *cobra.Command {
	var members int
	var skipped []string
	c := &cobra.Command{
		Use:               "explain NAME",
		Short:             "show what a scenario breaks, the steps of its recovery, and its promises",
		Args:              usage.OneArg,
		ValidArgsFunction: a.completeNames,
		RunE: func(_ *cobra.Command, args []string) error {
			sc, err := a.named(args[0])
			if err != nil {
				return err
			}
			if members != 0 {
				if err := a.validate(sc, drill.Options{Members: members}); err != nil {
					return hint.Add(err, "firedrill explain %s shows it for %d", sc.Name, sc.Given.Members)
				}
			}
			if sc, _, err = a.skip(sc, members, skipped); err != nil {
				return err
			}
			if a.console.JSON() {
				return render.ExplainJSON(a.console.Out, sc.WithMembers(members))
			}
			text, err := a.console.Style.Explain(sc.WithMembers(members))
			if err == nil {
				a.console.Print(text)
			}
			return err
		},
	}
	a.console.AddFormatFlags(c)
	c.Flags().IntVar(&members, "members", 0, "show it for a cluster of `n` members (default: the scenario's own)")
	a.skipStepFlag(c, &skipped)
	return c
}

// everyScenario returns those of the catalogue, and those that only run if they are named.
func (a *app) everyScenario() []harness.Scenario { return slices.Concat(a.scenarios(), a.upgrades) }

func (a *app) named(name string) (harness.Scenario, error) {
	all := a.everyScenario()
	i := slices.IndexFunc(all, func(sc harness.Scenario) bool { return sc.Name == name })
	if i < 0 {
		return harness.Scenario{}, usage.Unknown("scenario", name, names(all), "firedrill list shows them all")
	}
	return all[i], nil
}

func (a *app) allNamed(names []string) (all []harness.Scenario, err error) {
	all = make([]harness.Scenario, len(names))
	for i, name := range names {
		if all[i], err = a.named(name); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// labelled returns the scenarios with a label, all of them for "".
func labelled(all []harness.Scenario, label string) ([]harness.Scenario, error) {
	if label == "" {
		return all, nil
	}
	found := slices.DeleteFunc(slices.Clone(all), func(sc harness.Scenario) bool { return !slices.Contains(sc.Labels, label) })
	if len(found) == 0 {
		return nil, usage.Unknown("label", label, labels(all), fmt.Sprintf("the labels are %v", labels(all)))
	}
	return found, nil
}

func names(all []harness.Scenario) []string {
	out := make([]string, len(all))
	for i, sc := range all {
		out[i] = sc.Name
	}
	return out
}

func labels(all []harness.Scenario) []string {
	var out []string
	for _, sc := range all {
		out = append(out, sc.Labels...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func (a *app) completeNames(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	var out []string
	for _, sc := range a.everyScenario() {
		out = append(out, cobra.CompletionWithDesc(sc.Name, sc.Summary))
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}
