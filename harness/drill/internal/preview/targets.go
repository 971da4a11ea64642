package preview

import (
	"bytes"
	"fmt"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack/scope"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkTargets warns of servers outside the drill, and of the units and containers that a drill would count as mistakes. It
// cannot know which other units and containers the hosts will have.
func (r *review) checkTargets() {
	first := r.cluster.Members[0]
	for _, t := range r.found.Targets {
		missing := harness.Sighting{Missing: harness.Lack{Kind: t.Kind, Name: t.Name}}
		_, userMayHaveIt := scope.Scope{Cluster: r.cluster}.Confirm(missing)

		w := reports.PlanWarning{Kind: string(t.Kind)}
		switch {
		case t.Kind == harness.LacksNetwork && userMayHaveIt && !r.cluster.Serves(t.Name) && r.cluster.HostReachedBy(t.Name) == "":
			w.Problem = "the drill cannot reach"
			w.Hint = r.howToReach()
		case t.Kind == harness.LacksUnit && !userMayHaveIt && !r.hasUnit(t.Name+".service"):
			w.Problem = "the hosts have no unit"
			w.Hint = fmt.Sprint("etcd runs as ", first.Supervision())
		case t.Kind == harness.LacksContainer && !userMayHaveIt && r.lacksContainer(t.Name):
			w.Problem = "the hosts have no container"
			w.Hint = fmt.Sprintf("etcd's container on %s is named %s", first.Hostname, first.Container.RunningName())
		default:
			continue
		}
		r.warn(w, t.Name, t.By.Place(t.By.Program(), t.Name))
	}
}

func (r *review) howToReach() string {
	const asNode = "if it is one of your nodes, list it as a host or an alias in cluster.yaml"
	switch {
	case r.cluster.Kubernetes != nil:
		return asNode + "; if it is the API servers' load balancer, set control-plane-endpoint there"
	case r.cluster.HasKubelets():
		return asNode + "; if it is the API servers' load balancer, set control-plane-endpoint there, and pass --kubernetes"
	}
	return asNode + "; otherwise make the runbook skip this step"
}

// hasUnit reports whether any host has a unit, or the runbook installs it.
func (r *review) hasUnit(unit string) bool {
	defines := func(f layout.File) bool {
		return path.Base(f.Path) == unit || bytes.Contains(f.Content, []byte("Alias="+unit))
	}
	isService := func(s layout.Service) bool { return s.Unit == unit }
	return r.found.Installs[unit] != nil || slices.ContainsFunc(r.cluster.Hosts(), func(m layout.Member) bool {
		return m.Unit == unit || slices.ContainsFunc(m.Files, defines) || slices.ContainsFunc(m.Services, isService)
	})
}

// lacksContainer reports whether the names of all members' containers are known, and none is this one.
func (r *review) lacksContainer(name string) bool {
	for _, m := range slices.Concat(r.cluster.Members, r.cluster.NewMachines) {
		c := m.Container
		if c == nil || c.RunningName() == "" || c.RunningName() == name || slices.Contains(c.Siblings, name) {
			return false
		}
	}
	return true
}
