//go:build linux

package unreached

import (
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/vishvananda/netlink"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// addressWatcher finds processes that are trying to reach an IP address at which no machine responds.
type addressWatcher struct {
	unanswered func() []netip.Addr
	own        []netip.Addr // the drill's addresses; skipped to save work, because etcd keeps dialling a lost peer
	report     func(realstep.Step)
	reported   map[attempt]bool // as of the last poll
	pending    []netip.Addr     // likewise
	log        attemptLog
}

// attempt identifies a socket and the address that it is trying to reach.
type attempt struct {
	inode   string
	address netip.Addr
}

// poll reports each attempt that has begun since the last poll.
func (w *addressWatcher) poll() {
	addresses := slices.DeleteFunc(w.unanswered(), func(a netip.Addr) bool { return slices.Contains(w.own, a) })
	for _, address := range addresses {
		if !slices.Contains(w.pending, address) && !isOnBridge(address) {
			w.log.add(address.String(), func(s socket) bool { return s.sendsTo(address) })
		}
	}
	w.pending = addresses

	before := w.reported
	w.reported = map[attempt]bool{}
	if len(addresses) == 0 {
		return
	}
	for _, s := range socketsOf(runbookProcesses(), "tcp", "udp", "icmp") {
		for _, address := range addresses {
			if !s.sendsTo(address) {
				continue
			}
			this := attempt{s.inode, address}
			if !before[this] && !w.reported[this] {
				w.report(s.owner.unreached(address.String()))
			}
			w.reported[this] = true
		}
	}
}

// sendsTo reports whether a socket is connected to address. ping does not connect its socket, so its arguments are checked
// instead.
func (s socket) sendsTo(address netip.Addr) bool {
	return s.remote.Addr() == address || (s.protocol == "icmp" && slices.Contains(s.owner.Args(), address.String()))
}

// unanswered returns the addresses with a pending ARP or NDP request. The default route is on-link, so the kernel sends such a
// request on eth0 for every destination.
func unanswered() (addresses []netip.Addr) {
	neighbours, _ := netlink.NeighList(0, netlink.FAMILY_ALL) // the next poll tries again
	for _, n := range neighbours {
		if address, ok := netip.AddrFromSlice(n.IP); ok && n.State == netlink.NUD_INCOMPLETE {
			addresses = append(addresses, address.Unmap())
		}
	}
	return addresses
}

// isOnBridge reports whether an address is in one of Docker's networks, where etcd's container does not respond while it starts.
func isOnBridge(address netip.Addr) bool {
	routes, _ := netlink.RouteGet(address.AsSlice()) // an error means that there is no route
	return slices.ContainsFunc(routes, func(route netlink.Route) bool {
		link, err := netlink.LinkByIndex(route.LinkIndex)
		return err == nil && link.Type() == "bridge"
	})
}

// addressesIn returns the addresses in a file such as /etc/hosts.
func addressesIn(file string) (addresses []netip.Addr) {
	text, _ := os.ReadFile(file) // an unreadable file has no addresses
	for word := range strings.FieldsSeq(string(text)) {
		if address, err := netip.ParseAddr(word); err == nil {
			addresses = append(addresses, address)
		}
	}
	return addresses
}
