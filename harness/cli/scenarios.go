package cli

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// everyScenario returns the catalogue, and the disasters and the upgrades, which run only if they are named.
func (a *app) everyScenario() []harness.Scenario {
	return slices.Concat(a.scenarios(), a.disasters, a.upgrades)
}

func (a *app) named(name string) (harness.Scenario, error) {
	all := a.everyScenario()
	i := slices.IndexFunc(all, func(sc harness.Scenario) bool { return sc.Name == name })
	if i < 0 {
		return harness.Scenario{}, words.Unknown("scenario", name, names(all), "firedrill list shows all scenarios")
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

// labelled returns the scenarios that have one of the wanted labels. It ignores empty labels, and returns all scenarios if none
// is left.
func labelled(all []harness.Scenario, wanted []string) ([]harness.Scenario, error) {
	wanted = except(wanted, []string{""})
	if len(wanted) == 0 {
		return all, nil
	}
	known := labels(all)
	if unknown := except(wanted, known); len(unknown) > 0 {
		return nil, words.Unknown("label", unknown[0], known, fmt.Sprintf("the labels are %v", known))
	}
	isWanted := func(label string) bool { return slices.Contains(wanted, label) }
	return slices.DeleteFunc(slices.Clone(all), func(sc harness.Scenario) bool { return !slices.ContainsFunc(sc.Labels, isWanted) }), nil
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

// skipStepFlag adds the flag that leaves steps of the documented procedure out.
func skipStepFlag(c *cobra.Command, steps *[]string) {
	c.Flags().StringArrayVar(steps, "skip-step", nil, "skip this `step` of the documented procedure, given by name or number; may be repeated")
}

func (a *app) completeSteps(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	var names []string
	if len(args) == 1 {
		if sc, err := a.named(args[0]); err == nil {
			names, _ = stepNames(sc) // a scenario without a procedure has no steps to complete
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// skip returns the scenario without these steps, and their names. Each is given by its name, or by its number from 1.
func (a *app) skip(sc harness.Scenario, members int, steps []string) (harness.Scenario, []string, error) {
	if len(steps) == 0 {
		return sc, nil, nil
	}
	if err := a.validateSize(sc, members); err != nil {
		return sc, nil, err
	}
	all, err := stepNames(sc.WithMembers(members))
	if err != nil {
		return sc, nil, fmt.Errorf("--skip-step: %w", err)
	}
	names := slices.Clone(steps)
	for i, step := range steps {
		if number, err := strconv.Atoi(step); err == nil && number >= 1 && number <= len(all) {
			names[i] = all[number-1]
		} else if !slices.Contains(all, step) {
			return sc, nil, fmt.Errorf("--skip-step: %w", words.Unknown("step", step, all, "firedrill explain "+sc.Name+" lists the steps"))
		}
	}
	return scenarios.Skip(sc, names...), names, nil
}

// validateSize returns an error if the scenario cannot have this number of members.
func (a *app) validateSize(sc harness.Scenario, members int) error {
	return a.validate(sc.Changed(func(sc *harness.Scenario) { sc.NeedsRecovery = false }), drill.Options{Members: members})
}

func stepNames(sc harness.Scenario) ([]string, error) {
	if sc.NeedsRecovery {
		return nil, errors.New(sc.Name + " has no documented steps: your runbook or your team performs the recovery")
	}
	if sc.Recover == nil {
		return nil, errors.New(sc.Name + " has no steps: it involves no operator action")
	}
	steps, err := sc.Recover.Steps(sc.Given.Hosts())
	names := make([]string, len(steps))
	for i, step := range steps {
		names[i] = step.Name
	}
	return names, err
}
