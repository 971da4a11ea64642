package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// runbookKeys begins the keys of a policy's runbook.
const runbookKeys = "sweep.runbook."

// flagOfRun returns a flag of run's runbook as a key of a policy.
func flagOfRun(o option.Option) *planFlag {
	var r ownRunbook
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	r.flags(flags)
	r.realHostFlags(flags)
	f := flags.Lookup(o.Name)
	_, repeated := f.Value.(pflag.SliceValue)
	return &planFlag{key: o.Policy, flag: o.Name, kind: f.Value.Type(), usage: f.Usage, repeated: repeated}
}

// resolvePaths lets the relative paths of a policy file begin at its directory.
func resolvePaths(r *policy.Runbook, dir string) {
	paths := []*string{&r.File, &r.ProjectRoot}
	if !slices.Contains(builtInClusters, r.Cluster) {
		paths = append(paths, &r.Cluster)
	}
	for _, at := range paths {
		if *at != "" && !filepath.IsAbs(*at) && dir != "." {
			*at = filepath.Join(dir, *at)
		}
	}
}

// sweptRunbook returns the drill of a policy's runbook, or nil if it has none.
func (a *app) sweptRunbook(given policy.Runbook) (*sweeprun.Runbook, error) {
	if given.File == "" {
		return nil, nil
	}
	o := &runOptions{}
	flags := a.flagsOfRun(o).Flags()
	if err := setRunbookFlags(flags, given); err != nil {
		return nil, err
	}
	o.complete(flags)
	o.runbook.expect.Loss = "snapshot"
	o.runbook.run.MaskValues = true

	disaster := slices.DeleteFunc(scenarios.Disasters(), func(s harness.Scenario) bool { return s.Name != cmp.Or(given.Disaster, "data-lost") })
	jobs, err := a.victimJobs(o, disaster[0])
	if err != nil {
		return nil, err
	}
	return &sweeprun.Runbook{Scenario: jobs[0].Scenario, Options: jobs[0].Options.Runbook}, nil
}

// setRunbookFlags sets the flags of run from the keys of a policy's runbook.
func setRunbookFlags(run *pflag.FlagSet, given policy.Runbook) error {
	values := runbookValues(given)
	for _, o := range option.All() {
		if !o.Commands.Has(option.Run) {
			continue
		}
		for _, value := range values[o.Policy] {
			if err := run.Set(o.Name, value); err != nil {
				return err
			}
		}
	}
	return nil
}

// runbookValues returns the values of a policy's runbook by their keys. Unlike Plan.Get, it keeps a value of several lines whole.
func runbookValues(given policy.Runbook) map[string][]string {
	values := map[string][]string{}
	for field, value := range reflect.ValueOf(given).Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if list, isList := value.Interface().(policy.Words); isList {
			values[runbookKeys+key] = list
		} else if !value.IsZero() {
			values[runbookKeys+key] = []string{fmt.Sprint(value)}
		}
	}
	return values
}

// checkPolicyRules is checkRules for the flags together with the keys of the policy.
func (a *app) checkPolicyRules(h *hostFlags, plan policy.Plan) error {
	values := a.optionsInUse(h)
	for _, o := range option.All() {
		if o.Policy != "" && plan.Get(o.Policy) != policy.Defaults().Get(o.Policy) {
			values[o.Name] = option.Value{Source: option.Typed}
		}
	}
	return option.Check(option.Policy, values)
}

// checkValues returns an error if a sweep lacks a value of its runbook's variables or input, or is resumed with other values.
// A finished sweep needs none.
func checkValues(given policy.Runbook, stored *policy.Result) error {
	if stored != nil {
		if err := sweeprun.CheckResumed(given, stored.Sweep.Runbook); err != nil || stored.Finished {
			return err
		}
	}
	return sweeprun.CheckMissing(given) // a new sweep has masks if its command is from a report
}

// validateHosts checks the flags of the runbook's real hosts, and of the procedures' hosts. Beside a runbook those are
// containers too, so that the times can be compared.
func (o *policyOptions) validateHosts(s policy.Sweep) error {
	if err := o.hosts.validate(); err != nil {
		return err
	}
	if len(s.Procedures) > 0 && o.hosts.Etcd.Version != "" {
		plain := o.hosts.Options
		plain.Cluster = ""
		return plain.Validate(nil)
	}
	return nil
}

// runtimeOfProcedures gives a sweep's runbook the runtime of the flags, and returns the runtime of its procedures.
func (a *app) runtimeOfProcedures(ctx context.Context, o *policyOptions, s *sweeprun.Sweep) (harness.Runtime, error) {
	rt, err := a.newRuntime(ctx, &o.hosts)
	if err != nil || s.Runbook == nil {
		return rt, err
	}
	if s.Runbook.Runtime = rt; len(s.Plan.Sweep.Procedures) > 0 {
		plain := o.hosts.Options
		plain.Cluster, plain.Runtime = "", rt.Name()
		rt, _, err = a.runtime(ctx, plain)
	}
	return rt, err
}
