package main

import (
	"errors"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// requestOf returns a disaster of a plan as a command line of run.
func (a *app) requestOf(test *cobra.Command, d planfile.Disaster) (r request, err error) {
	o := &runOptions{}
	run := a.flagsOfRun(o)
	o.hosts.command = option.Test
	d.Settings = withFlags(d.Settings, test.Flags(), run.Flags())
	r = request{options: o, disaster: &d}

	for _, key := range slices.Sorted(maps.Keys(d.Settings)) {
		setting := d.Settings[key]
		if key == planfile.Complication {
			r.complications = setting.Values
			err = config.RefuseEmptyKey(key, setting.Values, setting.Place)
		} else {
			err = config.Set(run, key, setting.Values, setting.Place)
		}
		if err != nil {
			return r, err
		}
	}
	o.complete(run.Flags())

	if o.drill.Cluster == "" {
		return r, hint.Add(errors.New("the plan names no cluster, and its runbooks run only on real hosts"), "write `cluster: systemd`, `cluster: kubeadm` or `cluster: DIR` at its top")
	}
	if err := a.checkRunOptions(o); err != nil {
		return r, withPlace(&d, err)
	}
	r.scenario, err = a.named(d.Name)
	return r, err
}

// withFlags returns the settings of a disaster with the flags of test that run has too. A flag wins over the plan, unless it
// comes from the configuration file.
func withFlags(ofPlan map[string]planfile.Setting, test, run *pflag.FlagSet) map[string]planfile.Setting {
	settings := maps.Clone(ofPlan)
	if slices.ContainsFunc(option.With(option.ChoosesEtcd), func(name string) bool { return config.Given(test.Lookup(name)) }) {
		maps.DeleteFunc(settings, func(key string, _ planfile.Setting) bool { return option.Named(key).Is(option.ChoosesEtcd) })
	}

	test.Visit(func(f *pflag.Flag) {
		if run.Lookup(f.Name) == nil || f.Value.Type() == "boolfunc" || config.IsEmpty(f.Value.String()) {
			return
		}
		values := []string{f.Value.String()}
		if list, many := f.Value.(pflag.SliceValue); many {
			values = list.GetSlice()
		}

		setting, inPlan := settings[f.Name]
		if inPlan && option.Named(f.Name).Is(option.AddsUp) {
			setting.Values = slices.Concat(setting.Values, values)
		} else if !inPlan || config.Given(f) {
			setting = planfile.Setting{Values: values, Place: "--" + f.Name, FromFlag: true}
		}
		settings[f.Name] = setting
	})
	return settings
}
