package main

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// requestOf converts a disaster of a plan into the equivalent options of `firedrill run`.
func (a *app) requestOf(test *cobra.Command, d planfile.Disaster) (r request, err error) {
	o := &runOptions{}
	run := a.flagsOfRun(o)
	o.hosts.command = option.Test
	d.Settings = withFlags(d.Settings.For(option.Run), test.Flags(), run.Flags())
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
		return r, errNoCluster
	}
	if err := a.checkRunOptions(o); err != nil {
		return r, withPlanLocation(&d, err)
	}
	if err := o.checkRequiredRecoveries(r.complications); err != nil {
		return r, withPlanLocation(&d, err)
	}

	if _, err := o.replacementKinds(); err != nil {
		return r, withPlanLocation(&d, err)
	}

	r.scenario, err = a.named(d.Name)
	if test.Flags().Changed("replacement") && !drill.LosesHosts(r.scenario) { // the flag is for all disasters
		o.replacements = nil
	}
	return r, err
}
