package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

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
		Short: "show a scenario's steps and promises, or the meaning of a finding",
		Long: "Show a scenario's fault, its promises, and the document's steps beside the commands that a drill runs.\n\n" +
			"NAME can also be a check of a drill or a rehearsal, or a target of a policy. Then show its meaning and its remedy.",
		Example: `  # Show how a snapshot is restored
  firedrill explain etcd-snapshot-restore

  # Show the same for five members
  firedrill explain etcd-snapshot-restore --members 5

  # Show what a finding means, and what to do
  firedrill explain cut-at-snapshot`,
		Args:              usage.OneArg,
		ValidArgsFunction: a.completeExplained,
		RunE: func(c *cobra.Command, args []string) error {
			checks := checksByArgument()
			if check, ok := checks[hyphenated(args[0])]; ok {
				return a.explainCheck(c, check)
			}
			sc, err := a.named(args[0])
			if err != nil {
				known := slices.Concat(names(a.everyScenario()), slices.Sorted(maps.Keys(checks)))
				return usage.Unknown("scenario or check", args[0], known, "firedrill list shows the scenarios, and a result names its checks")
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

func (a *app) explainCheck(c *cobra.Command, check string) error {
	for _, flag := range []string{"members", "skip-step"} {
		if c.Flags().Changed(flag) && !a.isDefault("--"+flag) {
			return fmt.Errorf("--%s is for scenarios, and %s is a check", flag, check)
		}
	}
	text, err := a.console.Style.ExplainCheck(check)
	if err != nil {
		return err
	}
	return a.console.Result(text, func(w io.Writer) error { return render.ExplainCheckJSON(w, check) })
}

// checksByArgument returns the names of all checks, by a spelling that needs no quotes in a shell.
func checksByArgument() map[string]string {
	checks := map[string]string{}
	for _, check := range render.ExplainedChecks() {
		checks[hyphenated(check)] = check
	}
	return checks
}

func hyphenated(name string) string { return strings.ReplaceAll(name, " ", "-") }

func (a *app) completeExplained(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	completions, directive := a.completeNames(c, args, typed)
	for _, check := range render.ExplainedChecks() {
		completions = append(completions, cobra.CompletionWithDesc(hyphenated(check), "a check"))
	}
	return completions, directive
}
