package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/status"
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

// sweepInputs returns what a sweep stores for status, or nil unless it measures the runbook of a plan.
func (a *app) sweepInputs(o *policyOptions, sweep policy.Sweep, stored *policy.Result) (*reports.PlanInputs, error) {
	if stored != nil {
		return a.resumedInputs(o.planFile, stored.PlanInputs), nil
	}
	plan := a.nearbyPlan(o.planFile)
	d, isPlanned := plan.Disaster(cmp.Or(sweep.Runbook.Disaster, "data-lost"))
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
	return &inputs.PlanInputs, nil
}

// resumedInputs returns the inputs with which a sweep began, or nil unless the plan still has those files. A sweep that measured
// two versions proves neither.
func (a *app) resumedInputs(planFile string, began *reports.PlanInputs) *reports.PlanInputs {
	if began == nil {
		return nil
	}
	today, err := a.statusPlan(planFile)
	if err != nil || !haveSameFiles(today.Salt, *began, today.SweepInputs) {
		return nil
	}
	return began
}

func haveSameFiles(salt planfile.Salt, a, b reports.PlanInputs) bool {
	isSame := func(key string) bool { return salt.Same(a.Checksums[key], b.Checksums[key]) }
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
