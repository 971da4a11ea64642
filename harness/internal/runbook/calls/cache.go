package calls

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// cached returns the result of analyze, from the cluster's cache if its inputs are known there. code is the input that is
// special to the kind of runbook or job. The caller may change the list of calls.
func cached(start Start, c *layout.Cluster, code any, analyze func(*reader)) Found {
	start.Destinations = destinations(start, c)

	// The reader sees only the parts of the cluster that are compared.
	seen := &layout.Cluster{
		Name: c.Name, Job: c.Job, Workstation: layout.Workstation{Files: c.Workstation.Files},
		Members: withoutAliases(c.Members), Others: withoutAliases(c.Others), NewMachines: withoutAliases(c.NewMachines),
	}
	found, _ := memo.Get(c.Cache, start.Name, []any{start, code, seen}, func() (Found, error) {
		r := newReader(start, seen)
		analyze(r)
		return r.found, nil
	})
	found.Calls = slices.Clone(found.Calls)
	return found
}

// destinations returns all words by which ssh reaches a host.
func destinations(start Start, c *layout.Cluster) []string {
	names := slices.Clone(start.Destinations)
	for _, m := range c.Hosts() {
		names = append(names, m.Names()...)
		names = append(names, m.Address.String())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// withoutAliases returns a copy of the hosts that is the same for each choice of victims, whose placeholders are aliases.
func withoutAliases(hosts []layout.Member) []layout.Member {
	hosts = slices.Clone(hosts)
	for i := range hosts {
		hosts[i].Aliases = nil
	}
	return hosts
}
