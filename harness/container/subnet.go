//go:build linux

package container

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// subnets is the range from which each drill gets a subnet of 64 addresses. RFC 2544 reserves it for network tests, so unlike
// the private ranges it does not collide with an engine's defaults or an office network.
var subnets = netip.MustParsePrefix("198.18.0.0/15")

const (
	subnetBits = 26
	// maxHosts is the subnet size minus the network, gateway and broadcast addresses.
	maxHosts = 1<<(32-subnetBits) - 3
	// subnetAttempts bounds the search among 2,048 subnets, drawn at random.
	subnetAttempts = 64
)

func randomSubnet() netip.Prefix {
	base := binary.BigEndian.Uint32(subnets.Addr().AsSlice())
	n := rand.Uint32N(1 << (subnetBits - subnets.Bits()))
	return netip.PrefixFrom(address4(base+n<<(32-subnetBits)), subnetBits)
}

// nth returns an address of a subnet: the gateway is the first, hosts follow.
func nth(subnet netip.Prefix, n int) netip.Addr {
	return address4(binary.BigEndian.Uint32(subnet.Addr().AsSlice()) + uint32(n))
}

func address4(n uint32) netip.Addr {
	return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, n)))
}

// freeSubnets returns random subnets that do not overlap any interface of this machine. Routes through a gateway, including a
// full-tunnel VPN, do not matter, because the route to a drill's network is more specific.
func freeSubnets() ([]netip.Prefix, error) {
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("list the addresses of this machine: %w", err)
	}
	var free []netip.Prefix
	for range subnetAttempts {
		if s := randomSubnet(); !isOn(addresses, s) {
			free = append(free, s)
		}
	}
	if len(free) == 0 {
		return nil, hint.Add(fmt.Errorf("cannot find a free subnet: this machine's network interfaces already use %v", subnets),
			"list the interfaces with `ip address` and stop the program that created them, or use --runtime process")
	}
	return free, nil
}

func isOn(addresses []net.Addr, subnet netip.Prefix) bool {
	return slices.ContainsFunc(addresses, func(a net.Addr) bool {
		network, err := netip.ParsePrefix(a.String())
		return err == nil && network.Overlaps(subnet)
	})
}
