package main

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// runbookKeys begins the keys of a policy's runbook.
const runbookKeys = "sweep.runbook."

// flagOfRun returns a flag of run's runbook as a key of a policy.
func flagOfRun(name string) *planFlag {
	var r ownRunbook
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	r.flags(flags)
	r.realHostFlags(flags)
	f := flags.Lookup(name)
	_, repeated := f.Value.(pflag.SliceValue)
	return &planFlag{key: runbookKeys + strings.ReplaceAll(name, "-", "_"), flag: name, kind: f.Value.Type(), usage: f.Usage, repeated: repeated}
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
	r := ownRunbook{
		path: given.File, set: given.Set, sections: given.Section, expect: check.Expectation{Loss: "snapshot", Settings: given.ExpectSetting},
		run: drill.RunbookOptions{
			Args: given.Arg, Input: given.Input, Env: given.Env, On: given.On, Root: given.ProjectRoot, BareBlocks: given.BareBlocks, FollowText: given.FollowText,
			MaskValues: true,
		},
	}
	options, err := r.options(given.Cluster)
	if err != nil {
		return nil, err
	}
	disaster := slices.DeleteFunc(scenarios.Disasters(), func(s harness.Scenario) bool { return s.Name != cmp.Or(given.Disaster, "data-lost") })
	sc, err := r.instead(disaster[0], given.Cluster, a.console.Say)
	if err != nil {
		return nil, err
	}
	return &sweeprun.Runbook{Scenario: sc, Options: options}, nil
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
	o.hosts.Cluster = s.Runbook.Cluster
	if err := o.hosts.validate(); err != nil {
		return err
	}
	if s.Runbook.File != "" && len(s.Procedures) > 0 && o.hosts.EtcdBin != "" {
		return hint.Add(errors.New("--etcd-bin would reach the runbook's hosts, but not the containers of --procedures"), "use --etcd-version or --image, or make two sweeps")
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
