package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// skipStepFlag adds the flag that leaves steps of the documented procedure out.
func (a *app) skipStepFlag(c *cobra.Command, steps *[]string) {
	c.Flags().StringArrayVar(steps, "skip-step", nil, "leave out a `step` of the document, by its name or number, to see what it protects from; may be repeated")
	usage.CompleteFunc(c, "skip-step", func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		var names []string
		if len(args) == 1 {
			if sc, err := a.named(args[0]); err == nil {
				names, _ = stepNames(sc) // none, if nobody does anything
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	})
}

// skip returns the scenario without these steps, and their names. Each is given by its name, or by its number from 1.
func (a *app) skip(sc harness.Scenario, members int, steps []string) (harness.Scenario, []string, error) {
	if len(steps) == 0 {
		return sc, nil, nil
	}
	if err := a.validate(sc, drill.Options{Members: members}); err != nil {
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
			return sc, nil, fmt.Errorf("--skip-step: %w", usage.Unknown("step", step, all, "firedrill explain "+sc.Name+" lists the steps"))
		}
	}
	return scenarios.Skip(sc, names...), names, nil
}

func stepNames(sc harness.Scenario) ([]string, error) {
	if sc.Recover == nil {
		return nil, errors.New(sc.Name + " has no steps: nobody does anything")
	}
	steps, err := sc.Recover.Steps(sc.Given.Hosts())
	names := make([]string, len(steps))
	for i, step := range steps {
		names[i] = step.Name
	}
	return names, err
}
