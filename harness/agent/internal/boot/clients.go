//go:build linux

package boot

import (
	"context"
	"net"
	"strconv"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
)

// Dial connects to a TCP address of the machine itself.
type Dial func(ctx context.Context, address string) (net.Conn, error)

// dialTimeout ends an attempt whose packet a firewall has dropped. The kernel's own retries would make an outage longer.
const dialTimeout = time.Second

// DialLocally dials from 127.0.0.1. So the relay counts it as a client, and it cannot reach another machine.
func DialLocally(ctx context.Context, address string) (net.Conn, error) {
	local := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}
	return local.DialContext(ctx, "tcp", address)
}

// DialFromOutside returns a Dial for a host with a user namespace. It reaches etcd's client port from b.Clients through
// eth0, so that a firewall treats it like a client on another machine.
func DialFromOutside(b realhost.Boot) (Dial, error) {
	eth0, err := netlink.LinkByName("eth0")
	if err != nil {
		return nil, err
	}
	outside, err := newNetNamespace()
	if err != nil {
		return nil, err
	}
	if err := addBranch(eth0, netlink.NsFd(outside.fd()), b.Clients); err != nil {
		return nil, err
	}
	if err := outside.do(func() error { return configure(branchName, b.Clients) }); err != nil {
		return nil, err
	}
	return func(ctx context.Context, address string) (conn net.Conn, err error) {
		to, err := net.ResolveTCPAddr("tcp4", address)
		if err != nil || to.AddrPort().Addr().Unmap() != b.Address || strconv.Itoa(to.Port) != b.ClientPort {
			return DialLocally(ctx, address)
		}
		err = outside.do(func() (err error) {
			conn, err = (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp4", to.String())
			return err
		})
		return conn, err
	}, nil
}
