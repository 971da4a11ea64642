package cli

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) explainCommand() *cobra.Command {
	var members int
	var skipped []string
	c := &cobra.Command{
		Use:   "explain NAME",
		Short: "show a scenario's steps and checks, or the meaning of a finding",
		Long: "Show a scenario's fault, its required checks, and the documented steps next to the commands that a drill runs.\n\n" +
			"NAME can also be a check of a drill or a rehearsal, a target of a policy, or the cause of a failed drill\n" +
			"(cause.id in its report). The output then explains what NAME means and how to fix the problem.",
		Example: `  # Show how a snapshot is restored
  firedrill explain etcd-snapshot-restore

  # Show the same for five members
  firedrill explain etcd-snapshot-restore --members 5

  # Show what a finding means, and what to do
  firedrill explain cut-at-snapshot

  # Explain the cause of a failed drill
  firedrill explain restored-apart`,
		Args:              usage.OneArg,
		ValidArgsFunction: a.completeExplained,
		RunE: func(c *cobra.Command, args []string) error {
			terms := termsByArgument()
			if t, ok := terms[hyphenated(args[0])]; ok {
				return a.explainTerm(c, t)
			}
			sc, err := a.named(args[0])
			if err != nil {
				known := slices.Concat(names(a.everyScenario()), slices.Sorted(maps.Keys(terms)))
				return words.Unknown("scenario, check or cause", args[0], known, "for the valid names, run firedrill list, firedrill help checks or firedrill help causes")
			}
			if members != 0 {
				if err := a.validateSize(sc, members); err != nil {
					return hint.Add(err, "firedrill explain %s shows the scenario for a cluster of size %d", sc.Name, sc.Given.Members)
				}
			}
			if sc, _, err = a.skip(sc, members, skipped); err != nil {
				return err
			}
			sc = sc.WithMembers(members)
			if sc.NeedsRecovery {
				promises, hazards := drill.RunbookChecks(sc)
				sc.Promises = slices.Concat(sc.Promises, promises)
				sc.Hazards = slices.Concat(sc.Hazards, hazards)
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
	skipStepFlag(c, &skipped)
	return c
}

// term is a check or a cause, with the functions that explain it.
type term struct {
	name, kind string
	text       func(render.Style, string) (string, error)
	json       func(io.Writer, string) error
}

func (a *app) explainTerm(c *cobra.Command, t term) error {
	for _, flag := range []string{"members", "skip-step"} {
		if c.Flags().Changed(flag) && !a.isDefault("--"+flag) {
			return fmt.Errorf("--%s applies only to scenarios, but %s is %s", flag, t.name, t.kind)
		}
	}
	text, err := t.text(a.console.Style, t.name)
	if err != nil {
		return err
	}
	return a.console.Result(text, func(w io.Writer) error { return t.json(w, t.name) })
}

// termsByArgument returns all checks and causes, by a spelling that needs no quotes in a shell.
func termsByArgument() map[string]term {
	terms := map[string]term{}
	for _, name := range render.ExplainedChecks() {
		terms[hyphenated(name)] = term{name, "a check", render.Style.ExplainCheck, render.ExplainCheckJSON}
	}
	for _, name := range render.ExplainedCauses() {
		terms[name] = term{name, "a cause", render.Style.ExplainCause, render.ExplainCauseJSON}
	}
	return terms
}

func hyphenated(name string) string { return strings.ReplaceAll(name, " ", "-") }

func (a *app) completeExplained(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	completions, directive := a.completeNames(c, args, typed)
	terms := termsByArgument()
	for _, name := range slices.Sorted(maps.Keys(terms)) {
		completions = append(completions, cobra.CompletionWithDesc(name, terms[name].kind))
	}
	return completions, directive
}
