package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/salts"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/status"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// applyPolicyPlan sets the flags of policy from firedrill.yaml, if the command line names nothing else to measure.
func (a *app) applyPolicyPlan(c *cobra.Command, o *policyOptions, stored *policy.Result) error {
	flags := c.Flags()
	namesRecovery := flags.Changed("runbook") || flags.Changed("procedures")
	hasOnlyFlags := o.plan.file == "" && stored == nil
	if !a.usesPlan(c, o.planFile, hasOnlyFlags && !namesRecovery) {
		if hasOnlyFlags {
			a.mentionUnusedPlan(o.planFile)
		}
		return nil
	}
	if o.plan.file != "" {
		return hint.Add(fmt.Errorf("--plan cannot be combined with the policy file %s", o.plan.file), "remove either --plan or the policy file")
	}
	plan, err := a.readPlan(o.planFile)
	if err != nil {
		return err
	}
	o.plan.teamPlan = plan.Path
	o.planHasValues = !slices.ContainsFunc(option.With(option.Masked), flags.Changed)

	name := cmp.Or(flags.Lookup("disaster").Value.String(), plan.Policy.Value("disaster"))
	if stored != nil {
		name = stored.Sweep.Runbook.Disaster
	}
	d, err := measuredDisaster(plan, name)
	if err != nil {
		return err
	}
	settings := sweepSettings(plan, d)
	if stored != nil {
		return a.applyPlan(c, settings.Matching(isNotStored))
	}
	if replacement, isSet := d.Settings["replacement"]; isSet {
		a.console.Say("warning: policy ignores the replacement in %s, and uses the one in cluster.yaml, or else prepared machines", replacement.Place)
	}
	if settings.Value("cluster") == "" && !flags.Changed("cluster") {
		return errNoCluster
	}
	if a.sourceOf(flags.Lookup("sizes")) == option.Typed {
		delete(settings, "preload-from")
	} else if config.Given(flags.Lookup("preload-from")) {
		delete(settings, "sizes")
	}
	return a.applyPlan(c, settings)
}

func sweepRun(plan planfile.Plan, d planfile.Disaster, flags *pflag.FlagSet) planRun {
	return planRun{option.Policy, plan, sweepSettings(plan, d), flags}
}

// addSweepInputs gives a sweep the checksums that it stores, and the means to compare them.
func (a *app) addSweepInputs(ctx context.Context, o *policyOptions, s *sweeprun.Sweep) error {
	today, err := a.sweepInputs(o, s)
	if err != nil {
		return err
	}
	plan := a.nearbyPlan(o.planFile)
	var summed sources
	if today != nil && s.Stored == nil {
		summed = today.sources
	} else {
		summed = sourcesOfSweep(s.Plan.Sweep.Runbook, plan)
	}
	salt := a.salterFor(ctx, plan, summed)
	s.AddSalt = salt
	s.Salts = salts.Read(plan, a.saltFile)

	switch {
	case today == nil:
	case s.Stored == nil:
		s.PlanInputs = new(salt.inputs(today.PlanInputs))
	case haveSameFiles(s.Salts, *s.Stored.PlanInputs, today.Inputs): // a sweep that measured two versions proves neither
		s.PlanInputs = s.Stored.PlanInputs
	}
	s.HasSameFiles = func() bool {
		now, err := a.sweepInputs(o, s)
		return err == nil && now != nil && haveSameFiles(s.Salts, *s.PlanInputs, now.Inputs)
	}
	return nil
}

// sweepInputs returns today's inputs of a sweep, or nil unless it measures the runbook of a plan.
func (a *app) sweepInputs(o *policyOptions, s *sweeprun.Sweep) (*runbookInputs, error) {
	if s.Stored != nil {
		return a.resumedInputs(o.planFile, s.Stored), nil
	}
	plan := a.nearbyPlan(o.planFile)
	d, isPlanned := plan.Disaster(cmp.Or(s.Plan.Sweep.Runbook.Disaster, "data-lost"))
	if !isPlanned || o.plan.file != "" {
		return nil, nil
	}
	run := sweepRun(plan, d, o.hosts.flags)
	if !run.isOfPlan() || (o.plan.teamPlan == "" && run.omitsPlannedKey()) {
		return nil, nil
	}
	inputs, err := run.runbookInputs(nil) // without a cache, because they may change during the sweep
	if err != nil {
		return nil, err
	}
	inputs.Checksums["disaster"] = checksumOf([]string{d.Name}) // the flag is optional
	return &inputs, nil
}

// resumedInputs returns the inputs of the plan's sweep, or nil unless a stored sweep began for a plan that is still valid.
func (a *app) resumedInputs(planFile string, stored *policy.Result) *runbookInputs {
	if stored.PlanInputs == nil {
		return nil
	}
	today, err := a.statusPlan(planFile)
	if err != nil {
		return nil
	}
	return &runbookInputs{Inputs: today.SweepInputs}
}

func haveSameFiles(known salts.Known, stored reports.PlanInputs, today status.Inputs) bool {
	isSame := func(key string) bool { return today.Same(known, key, stored.Checksums[key]) }
	return isSame(status.RunbookKey) && isSame(status.UsedFilesKey) && isSame(status.ClusterKey)
}

// sweepSettings returns the keys of a plan as flags of policy. The keys below policy win over those of the disaster.
func sweepSettings(plan planfile.Plan, d planfile.Disaster) planfile.Settings {
	settings := d.Settings.For(option.Policy)
	settings["disaster"] = planfile.Setting{Values: []string{d.Name}, Place: d.Place}
	if size, isSet := d.Settings["value-size"]; isSet {
		settings["value-sizes"] = size
	}
	if plan.Policy.Value("sizes") != "" {
		delete(settings, "preload-from")
	}
	maps.Copy(settings, plan.Policy)
	return settings
}

// isNotStored reports whether a resumed sweep needs the value of an option again.
func isNotStored(o option.Option) bool {
	isOfEtcd := o.Is(option.ChoosesEtcd) || o.Name == "etcd-arg"
	return o.Is(option.Masked) || (o.Policy == "" && !isOfEtcd)
}

// measuredDisaster returns the plan's disaster of this name or, for "", the one whose runbook restores a backup.
func measuredDisaster(plan planfile.Plan, name string) (planfile.Disaster, error) {
	d, found := plan.Restore()
	wanted := "that restores a backup"
	if name != "" {
		d, found = plan.Disaster(name)
		wanted = "for " + name
	}
	if !found {
		err := fmt.Errorf("%s has no runbook %s", plan.Path, wanted)
		return d, hint.Add(err, "policy measures the data-lost runbook, or a quorum-lost runbook with `expect-loss: snapshot`")
	}
	return d, nil
}
