package scope

import (
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// port reports whether the user's machines may serve a HOST:PORT that refused a connection, and returns the port as the dependency.
// If the port has been served, or is meant for etcd, the runbook is responsible for it.
func (s Scope) port(l harness.Lack) (_ harness.Lack, ok bool) {
	host, port, err := net.SplitHostPort(l.Name)
	if e := s.Cluster.Endpoint(); e != nil && host == e.Host { // the user's address may lead to a node, and so to any of its services
		l.Name = port
		return l, port != e.Port
	}
	if err != nil || !s.isOwnMachine(host) {
		return l, false
	}
	l.Name = port

	wasUnserved := s.Listening != nil && !slices.Contains(s.Listening, port)
	return l, wasUnserved && !s.mayBeEtcdPort(port)
}

// isOwnMachine reports whether a name or an address leads to one of the drill's machines.
func (s Scope) isOwnMachine(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsLoopback() || address.IsUnspecified() || s.isOwnAddress(address)
	}
	return host == "localhost" || slices.ContainsFunc(s.Cluster.Hosts(), func(m layout.Member) bool { return slices.Contains(m.Names(), host) })
}

// usualEtcdPorts are the ports for clients, peers and kubeadm's metrics.
var usualEtcdPorts = []string{"2379", "2380", "2381"}

// mayBeEtcdPort reports whether a port resembles one of etcd's, or may belong to an etcd that the runbook starts by hand.
func (s Scope) mayBeEtcdPort(port string) bool {
	ports := slices.Clone(usualEtcdPorts)
	for _, m := range s.Cluster.Members {
		for _, url := range []string{m.ClientURL, m.PeerURL} {
			ports = append(ports, url[strings.LastIndex(url, ":")+1:])
		}
	}
	if slices.ContainsFunc(ports, func(own string) bool { return isWithinOneEdit(port, own) }) {
		return true
	}

	startsEtcd := slices.ContainsFunc(s.Calls, func(c shellscan.Call) bool { return c.Is(shellscan.RunsEtcd) })
	return startsEtcd && port != layout.APIServerPort
}
