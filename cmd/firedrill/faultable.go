package main

import (
	"context"
	"slices"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

func faultyDisksFlag(f *pflag.FlagSet, o *drill.Options) {
	f.BoolVar(&o.Faultable.Disk, "faulty-disks", false, "give hosts disks that lose what was not synced when the power fails, and that a facilitator can break; needs FUSE")
}

// ableToRun leaves out the scenarios of --all or --label that cannot run here, and says so.
func (a *app) ableToRun(ctx context.Context, chosen []harness.Scenario, o order) []harness.Scenario {
	return slices.DeleteFunc(chosen, func(sc harness.Scenario) bool {
		why := ""
		if o.options.Kubernetes && sc.AtBirth {
			why = "its cluster is struck while it is first created, before Kubernetes can run on it"
		} else if err := o.hosts.Supports(ctx, harness.NeededBy(sc.Break...)); err != nil {
			why = words.FirstLine(err.Error())
		}
		if why != "" {
			a.console.Say("%s is left out: %s", sc.Name, why)
		}
		return why != ""
	})
}
