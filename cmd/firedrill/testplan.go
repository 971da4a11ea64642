package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// plannedDisaster is an entry of a plan as a command line of run.
type plannedDisaster struct {
	disaster planfile.Disaster
	options  *runOptions
	jobs     []batch.Job // the plain drill for each choice of victims, and then one for each complication
}

// ofBatch are the flags of test that apply to all drills together.
var ofBatch = []string{"repeat", "shard", "keep"}

func (a *app) planDisaster(test *cobra.Command, d planfile.Disaster) (p plannedDisaster, err error) {
	ctx := test.Context()
	p.disaster = d
	if p.options, err = a.optionsOf(test, d); err != nil {
		return p, err
	}
	if p.options.drill.Cluster == "" {
		return p, hint.Add(errors.New("the plan names no cluster, and its runbooks run only on real hosts"), "write `cluster: systemd`, `cluster: kubeadm` or `cluster: DIR` at its top")
	}
	if p.jobs, err = a.plainDrill(ctx, p.options, d.Name); err != nil {
		return p, a.withPlace(test, d, err)
	}
	complications, given := d.Settings[planfile.Complication]
	if !given {
		return p, nil
	}
	more, err := a.complicated(ctx, p, complications.Values)
	if err != nil {
		return p, fmt.Errorf("%s: %w", complications.Place, err)
	}
	p.jobs = append(p.jobs, more...)
	return p, nil
}

// plainDrill returns the jobs of a disaster without its complications, or why they cannot run.
func (a *app) plainDrill(ctx context.Context, o *runOptions, disaster string) ([]batch.Job, error) {
	jobs, err := a.planJobs(ctx, o, []string{disaster})
	if err != nil {
		return nil, err
	}
	return jobs, a.checkJobs(&o.drillFlags, jobs)
}

// optionsOf sets the flags of run. Those of test win over the plan, unless they come from the configuration file.
func (a *app) optionsOf(test *cobra.Command, d planfile.Disaster) (*runOptions, error) {
	o, settings := &runOptions{}, maps.Clone(d.Settings)
	run := a.flagsOfRun(o)
	delete(settings, planfile.Complication)
	if slices.ContainsFunc(etcdFlags, func(name string) bool { return config.Given(test.Flags().Lookup(name)) }) {
		maps.DeleteFunc(settings, func(key string, _ planfile.Setting) bool { return slices.Contains(etcdFlags, key) })
	}
	test.Flags().Visit(func(f *pflag.Flag) {
		if run.Flags().Lookup(f.Name) == nil || f.Value.Type() == "boolfunc" || slices.Contains(ofBatch, f.Name) || config.IsEmpty(f.Value.String()) {
			return
		}
		values := []string{f.Value.String()}
		if list, many := f.Value.(pflag.SliceValue); many {
			values = list.GetSlice()
		}
		if planfile.AddsUp(f.Name) {
			values = slices.Concat(settings[f.Name].Values, values)
		}
		if _, inPlan := settings[f.Name]; !inPlan || config.Given(f) {
			settings[f.Name] = planfile.Setting{Values: values, Place: "--" + f.Name}
		}
	})
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if err := config.Set(run, key, settings[key].Values, settings[key].Place); err != nil {
			return nil, err
		}
	}
	o.complete(run.Flags())
	return o, nil
}

// complicated returns a job for each of the complications.
func (a *app) complicated(ctx context.Context, p plannedDisaster, names []string) (jobs []batch.Job, err error) {
	j, possible := p.jobs[0], a.possible(ctx, p.options)
	j.Options.Twice = false      // a recovery may stop at a complication
	j.Options.EachVictim = false // only the first choice gets complications
	j.Varied = nil
	if slices.Equal(names, []string{everyComplication}) {
		return batch.Complicated(j, possible, a.console.Say), nil
	}
	if slices.Contains(names, everyComplication) {
		return nil, hint.Add(errors.New("the list has all, and further complications"), "write `complication: all`")
	}
	if len(names) == 0 || slices.ContainsFunc(names, config.IsEmpty) {
		return nil, config.EmptyError("the value of complication")
	}
	for _, name := range names {
		if j.Options.Complication, err = parseComplication(name); err != nil {
			return nil, err
		}
		if err := possible(j); err != nil {
			return nil, err
		}
		jobs = append(jobs, j)
	}
	return jobs, nil
}
