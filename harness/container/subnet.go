//go:build linux

package container

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// Racks have subnets of 64 addresses out of 198.18.0.0/15, which RFC 2544 sets
// apart for tests of networks: unlike private ranges it is neither an engine's
// default nor an office's.
var subnets = netip.MustParsePrefix("198.18.0.0/15")

const (
	subnetBits = 26
	// maxHosts is what is left without the network's own, the gateway's and
	// the broadcast address.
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

// freeSubnets draws subnets that no network interface of this machine is on. Routes through a gateway do not matter:
// the route to a rack's network is narrower, so it wins, also over those of a VPN that takes all traffic.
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
		return nil, hint.Add(fmt.Errorf("find a free subnet: this machine's network interfaces already use %v", subnets),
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
