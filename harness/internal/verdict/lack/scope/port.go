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
// If the port has been served, or is meant for etcd, the runbook is responsible for it. The exception is etcd's port on the
// workstation itself, which keeps its HOST.
func (s Scope) port(l harness.Lack) (_ harness.Lack, ok bool) {
	host, port, err := net.SplitHostPort(l.Name)
	if e := s.Cluster.Endpoint(); e != nil && host == e.Host { // the user's address may lead to a node, and so to any of its services
		l.Name = port
		return l, port != e.Port
	}
	if err != nil || !s.isOwnMachine(host) {
		return l, false
	}
	if l.Host == "" && isLoopback(host) && slices.Contains(s.etcdPorts(), port) { // the runbook's author may work on a member
		return l, true
	}
	l.Name = port

	wasUnserved := s.Listening != nil && !slices.Contains(s.Listening, port)
	return l, wasUnserved && !s.mayBeEtcdPort(port)
}

func isLoopback(host string) bool {
	address, _ := netip.ParseAddr(host) // a name gives the zero address
	return host == "localhost" || address.IsLoopback() || address.IsUnspecified()
}

// isOwnMachine reports whether a name or an address leads to one of the drill's machines.
func (s Scope) isOwnMachine(host string) bool {
	address, err := netip.ParseAddr(host)
	return isLoopback(host) || (err == nil && s.isOwnAddress(address)) || s.Cluster.HostReachedBy(host) != ""
}

// etcdPorts returns the members' ports, and the usual ones for clients, peers and kubeadm's metrics.
func (s Scope) etcdPorts() []string {
	ports := []string{"2379", "2380", "2381"}
	for _, m := range s.Cluster.Members {
		for _, url := range []string{m.ClientURL, m.PeerURL} {
			ports = append(ports, url[strings.LastIndex(url, ":")+1:])
		}
	}
	return ports
}

func (s Scope) startsEtcd() bool {
	return slices.ContainsFunc(s.Calls, func(c shellscan.Call) bool { return c.Is(shellscan.RunsEtcd) })
}

// mayBeEtcdPort reports whether a port resembles one of etcd's, or may belong to an etcd that the runbook starts by hand.
func (s Scope) mayBeEtcdPort(port string) bool {
	if slices.ContainsFunc(s.etcdPorts(), func(own string) bool { return isWithinOneEdit(port, own) }) {
		return true
	}
	return s.startsEtcd() && port != layout.APIServerPort
}
