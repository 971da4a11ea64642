//go:build linux

package boot

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/linkfault"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// Dial connects to a TCP address of the machine itself.
type Dial func(ctx context.Context, address string) (net.Conn, error)

// dialTimeout ends an attempt whose packet a firewall has dropped. The kernel's own retries would make an outage longer.
const dialTimeout = time.Second

// DialLocally dials from a loopback address, so that the fault-injection proxy treats the connection as client traffic, and the
// connection cannot reach another machine.
func DialLocally(ctx context.Context, address string) (net.Conn, error) {
	local := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}
	if strings.HasPrefix(address, "[") && !strings.HasPrefix(address, "[::]") {
		local.LocalAddr = &net.TCPAddr{IP: net.IPv6loopback}
	}
	return local.DialContext(ctx, "tcp", address)
}

// Clients is the network namespace of the drill's clients on a host with a user namespace. They reach etcd's client port
// through eth0, so that a firewall and a network fault treat them like clients on another machine.
type Clients struct {
	boot    realhost.Boot
	network netNamespace
}

// ConnectClients creates the namespace, and moves the clients' link there, with the address b.Clients.
func ConnectClients(b realhost.Boot) (*Clients, error) {
	link, err := netlink.LinkByName(clientsLink)
	if err != nil {
		return nil, err
	}
	network, err := newNetNamespace()
	if err != nil {
		return nil, err
	}
	if err := netlink.LinkSetNsFd(link, network.fd()); err != nil {
		return nil, err
	}
	return &Clients{b, network}, network.do(func() error { return configure(clientsLink, b.Clients) })
}

// Dial connects to etcd's client port from the clients' namespace, and to any other address with DialLocally.
func (c *Clients) Dial(ctx context.Context, address string) (conn net.Conn, err error) {
	if !c.crossesNetwork(address) {
		return DialLocally(ctx, address)
	}
	to := netip.AddrPortFrom(c.boot.Address, c.port())
	err = c.network.do(func() (err error) {
		conn, err = (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp4", to.String())
		return err
	})
	return conn, err
}

func (c *Clients) crossesNetwork(address string) bool {
	to, err := net.ResolveTCPAddr("tcp4", address)
	return err == nil && to.AddrPort().Addr().Unmap() == c.boot.Address && to.AddrPort().Port() == c.port()
}

func (c *Clients) port() uint16 {
	_, port, _ := net.SplitHostPort(c.boot.ClientAddress)
	number, _ := strconv.ParseUint(port, 10, 16)
	return uint16(number)
}

// NewShapers returns traffic shapers for the host and for the clients. It fails if the kernel cannot inject faults on their
// links.
func (c *Clients) NewShapers() ([]*linkfault.Shaper, error) {
	if etcd, err := net.ResolveTCPAddr("tcp4", c.boot.ClientAddress); err == nil && (etcd.IP.IsLoopback() || etcd.IP.IsUnspecified()) {
		return nil, errors.New("etcd advertises no address on eth0, so client traffic does not use that interface")
	}
	ofHost, err := linkfault.NewShaper(c.boot.Address, c.port(), c.boot.SSHPort)
	if err != nil {
		return nil, err
	}
	var ofClients *linkfault.Shaper
	err = c.network.do(func() (err error) {
		ofClients, err = linkfault.NewShaper(c.boot.Clients, c.port(), c.boot.SSHPort)
		return err
	})
	if err != nil {
		return nil, err
	}
	return []*linkfault.Shaper{ofHost, ofClients}, nil
}
