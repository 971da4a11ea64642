package main

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

func faultyDisksFlag(f *pflag.FlagSet, o *drill.Options) {
	f.BoolVar(&o.Faultable.Disk, "faulty-disks", false, "give hosts disks that lose what was not synced when the power fails, and that a facilitator can break; needs FUSE")
}

// supports returns why hosts cannot have these parts here, nil if they can.
func (p place) supports(ctx context.Context, parts harness.Faultable) error {
	if parts == (harness.Faultable{}) {
		return nil
	}
	name := p.runtime
	if name == "auto" {
		name, _ = automatic(ctx, p)
	}
	switch name {
	case "container":
		return container.Supports(parts)
	case "kubernetes":
		return hint.Add(errors.New("hosts that are pods have no network and no disk that can fail"), "use --runtime process or --runtime container")
	}
	return process.Supports(parts)
}

// ableToRun leaves out the scenarios of --all or --label that cannot run here, and says so.
func (a *app) ableToRun(ctx context.Context, chosen []harness.Scenario, o order) []harness.Scenario {
	return slices.DeleteFunc(chosen, func(sc harness.Scenario) bool {
		why := ""
		if o.options.Kubernetes && sc.AtBirth {
			why = "its cluster is struck while it is first created, before Kubernetes can run on it"
		} else if err := o.place.supports(ctx, harness.NeededBy(sc.Break...)); err != nil {
			why, _, _ = strings.Cut(err.Error(), "\n")
		}
		if why != "" {
			a.console.Say("%s is left out: %s", sc.Name, why)
		}
		return why != ""
	})
}
