package scope

import (
	"net"
	"net/netip"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/lack"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// aptMethods has the programs by which apt downloads.
const aptMethods = "/usr/lib/apt/methods"

// network confirms a name or an address that a program could not reach. program is "" if it is not known.
func (s Scope) network(l harness.Lack, program string) (_ harness.Lack, ok bool) {
	switch call := shellscan.Lookup([]string{program}); {
	case call.Is(shellscan.RunsEtcd): // its settings name its peers, and it is not watched under a supervisor either
		return l, false
	case call.Program == "kubeadm" && l.Name == "dl.k8s.io": // it then takes its own version
		return l, false
	case call.Is(shellscan.Installs), path.Dir(program) == aptMethods:
		l.Name = lack.Repository
		return l, true
	}
	if host, port, err := net.SplitHostPort(l.Name); err == nil {
		if port == layout.APIServerPort && s.Cluster.Kubernetes == nil { // it is listed as running, but runs no program
			l.Kind = harness.LacksProgram
			l.Name = "kube-apiserver"
			return l, true
		}
		l.Name = host
	}
	if address, err := netip.ParseAddr(l.Name); err == nil {
		return l, !address.IsLoopback() && !address.IsUnspecified() && !s.isOwnAddress(address)
	}
	names := []string{"", "localhost", "sudo"} // the last follows an empty variable in `ssh $HOST sudo …`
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
