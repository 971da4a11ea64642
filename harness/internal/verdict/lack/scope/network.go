package scope

import (
	"net"
	"net/netip"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack"
)

// aptMethods is the directory of apt's download helpers.
const aptMethods = "/usr/lib/apt/methods"

// network reports whether a name or an address that was unreachable in the drill may be reachable from the user's machines. It
// also returns the dependency in normalized form. program made the connection, and is "" if unknown.
func (s Scope) network(l harness.Lack, program string) (_ harness.Lack, ok bool) {
	switch call := shellscan.Lookup([]string{program}); {
	case call.Is(shellscan.RunsEtcd): // etcd dials its configured peers, which is not monitored under a supervisor either
		return l, false
	case call.Program == "kubeadm" && l.Name == "dl.k8s.io": // kubeadm falls back to its own version
		return l, false
	case call.Is(shellscan.Installs), path.Dir(program) == aptMethods:
		l.Name = lack.Repository
		return l, true
	}
	if host, port, err := net.SplitHostPort(l.Name); err == nil {
		if port == layout.APIServerPort && s.Cluster.Kubernetes == nil { // without --kubernetes, the API server is only a stub
			l.Kind = harness.LacksProgram
			l.Name = "kube-apiserver"
			return l, true
		}
		l.Name = host
	}
	if address, err := netip.ParseAddr(l.Name); err == nil {
		return l, !address.IsLoopback() && !address.IsUnspecified() && !s.isOwnAddress(address)
	}
	names := []string{"", "localhost", "sudo"} // ssh takes sudo for the host in `ssh $HOST sudo …` if HOST is empty
	if s.Cluster.Kubernetes != nil {
		names = append(names, realhost.ControlPlaneEndpoint)
	}
	for _, m := range s.Cluster.Hosts() {
		names = append(names, m.Names()...)
	}
	return l, !slices.Contains(names, l.Name) && !misspells(l.Name, names)
}

func (s Scope) isOwnAddress(address netip.Addr) bool {
	return slices.Contains(s.Addresses, address.String()) || slices.ContainsFunc(s.Cluster.Hosts(), func(m layout.Member) bool {
		return m.Address == address || slices.Contains(m.IPv6, address)
	})
}
