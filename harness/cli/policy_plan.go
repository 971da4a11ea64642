package cli

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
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
	plan := a.nearbyPlan(o.planFile)
	given, mayBeSecret := sweeprun.Values(s.Plan.Sweep.Runbook)
	values := checksumOf(given)
	if mayBeSecret {
		values = a.privateSalter()(values)
	}
	s.Inputs = func() (map[string]string, error) { return o.checksums(s, plan, values) }
	s.Salts = salts.Read(plan, a.saltFile)
	if s.Stored != nil {
		return nil
	}

	planned, err := o.plannedInputs(s, plan)
	if planned == nil {
		s.AddSalt = a.salterFor(ctx, plan, sourcesOfSweep(s.Plan.Sweep.Runbook, plan))
		return err
	}
	salt := a.salterFor(ctx, plan, planned.sources)
	s.AddSalt = salt
	s.PlanInputs = new(salt.inputs(planned.PlanInputs))
	return nil
}

// checksums reads the inputs of a sweep that are not among its stored settings.
func (o *policyOptions) checksums(s *sweeprun.Sweep, plan planfile.Plan, values string) (map[string]string, error) {
	checksums := map[string]string{sweeprun.HostsKey: checksumOf(o.unstoredWords())}
	r := s.Plan.Sweep.Runbook
	if r.File == "" {
		return checksums, nil
	}
	options := optionsOfSweep(r)
	options.Out = s.Dir
	sums, err := drill.ReadChecksums(options, plan.Path)
	if err != nil {
		return nil, err
	}
	project, err := sums.Compared(runbookFilesOf(plan), func(name string, start []byte) bool {
		return results.IsOutput(name, start) || logName.MatchString(name)
	})
	if err != nil {
		return nil, err
	}
	checksums[sweeprun.ValuesKey] = checksumOf([]string{values})
	checksums[status.RunbookKey] = sums.Runbook
	checksums[status.UsedFilesKey] = project.Files.Total()
	checksums[status.ClusterKey], _, err = drill.ClusterChecksums(options)
	return checksums, err
}

// logName matches the usual files for the output of a sweep, which grow while it runs.
var logName = lazyregexp.New(`(^|[./])(log|out|err)$`)

// plannedInputs returns what status compares for a sweep, or nil unless it measures the runbook of a plan.
func (o *policyOptions) plannedInputs(s *sweeprun.Sweep, plan planfile.Plan) (*runbookInputs, error) {
	d, isPlanned := plan.Disaster(cmp.Or(s.Plan.Sweep.Runbook.Disaster, "data-lost"))
	if !isPlanned || o.plan.file != "" {
		return nil, nil
	}
	run := sweepRun(plan, d, o.hosts.flags)
	if !run.isOfPlan() || (o.plan.teamPlan == "" && run.omitsPlannedKey()) {
		return nil, nil
	}
	inputs, err := run.runbookInputs(s.Cache)
	if err != nil {
		return nil, err
	}
	inputs.Checksums["disaster"] = checksumOf([]string{d.Name}) // the flag is optional
	return &inputs, nil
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
