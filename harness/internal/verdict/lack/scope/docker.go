package scope

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack"
)

// mayHaveContainer reports whether the user's nodes may have a container that neither the files nor the runbook create.
func (s Scope) mayHaveContainer(name string) bool {
	if name == lack.UnlistedContainer || slices.Contains(etcdWords, name) || shellscan.IsShell(name) { // `docker ps` printed no name
		return s.Cluster.HasKubelets() || (name == lack.UnlistedContainer && slices.ContainsFunc(s.Calls, s.listsOthers))
	}
	var own []string
	for _, m := range s.Cluster.Members {
		if c := m.Container; c != nil {
			if c.Name == "" && name != c.RunningName() && strings.ReplaceAll(name, "_", "-") == strings.ReplaceAll(c.RunningName(), "_", "-") {
				return true // Compose 1 uses underscores instead of hyphens
			}
			if slices.Contains(c.Siblings, name) {
				return false
			}
			own = append(own, c.RunningName(), "etcd")
		}
	}
	for _, c := range s.Calls {
		if c.Subcommand == "rename" {
			own = append(own, shellscan.Last(c.Args))
		}
		own = append(own, shellscan.Values(strings.Fields(c.Text), "--name")...)
	}
	return !slices.Contains(own, name) && !misspells(name, own)
}

// listsOthers reports whether a call of `docker ps` filters for another container than etcd's.
func (s Scope) listsOthers(c shellscan.Call) bool {
	filter := strings.Join(shellscan.Values(c.Args, "-f", "--filter"), " ")
	isOwn := strings.Contains(filter, "etcd") || slices.ContainsFunc(s.Cluster.Members, func(m layout.Member) bool {
		return m.Container != nil && m.Container.Name != "" && strings.Contains(filter, m.Container.Name)
	})
	return c.UsesDocker() && c.Is(shellscan.ShowsState) && strings.Contains(filter, "=") && !isOwn
}
