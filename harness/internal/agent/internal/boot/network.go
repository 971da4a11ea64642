//go:build linux

package boot

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// isolate moves the thread into a new network namespace. Its only link is a VXLAN tunnel to the drill's other
// machines, whose socket stays behind in the engine's namespace. So no process of the machine can address the engine's
// bridge or name server, and the engine's firewall never sees the cluster's own addresses.
func isolate(b realhost.Boot) error {
	if err := enterTunnel(b); err != nil {
		return fmt.Errorf("isolate the network: %w; system containers require the vxlan kernel module", err)
	}
	if remount("/proc/sys", unix.MS_NOEXEC) != nil {
		return nil // not fatal: only ping will not work
	}
	allowPing()
	return remount("/proc/sys", unix.MS_NOEXEC|unix.MS_RDONLY)
}

func enterTunnel(b realhost.Boot) error {
	t, err := newTunnel(b)
	if err != nil {
		return err
	}
	defer t.network.close()
	if err := unix.Setns(t.network.fd(), unix.CLONE_NEWNET); err != nil {
		return err
	}
	if err := netlink.LinkSetHardwareAddr(t.link, hardwareAddress(b.Endpoint)); err != nil {
		return err
	}
	if err := configure(t.link.Attrs().Name, b.Address, b.IPv6...); err != nil {
		return err
	}
	for _, address := range b.Served {
		if err := netlink.AddrReplace(t.link, &netlink.Addr{IPNet: netlink.NewIPNet(address.AsSlice())}); err != nil {
			return fmt.Errorf("add the address %s: %w", address, err)
		}
	}
	return nil
}

// tunnel is a VXLAN link to the drill's other machines, alone in a network namespace.
type tunnel struct {
	network netNamespace
	link    netlink.Link
}

// newTunnel returns a tunnel that is down.
func newTunnel(b realhost.Boot) (t tunnel, err error) {
	const name = "tunnel"
	if t.network, err = newNetNamespace(); err != nil {
		return t, err
	}
	err = netlink.LinkAdd(&netlink.Vxlan{
		Name: name, Namespace: netlink.NsFd(t.network.fd()), MTU: 1450, TxQLen: -1,
		VxlanId: 1, Port: 4789, SrcAddr: b.Endpoint.AsSlice(), Learning: true,
	})
	if err != nil {
		return t, err
	}
	err = t.network.do(func() (err error) {
		if t.link, err = netlink.LinkByName(name); err != nil {
			return err
		}
		for _, peer := range b.Peers { // a frame for an unknown receiver goes to each of them: see bridge(8), fdb append
			err = errors.Join(err, netlink.NeighAppend(&netlink.Neigh{
				LinkIndex: t.link.Attrs().Index, Family: unix.AF_BRIDGE, State: netlink.NUD_PERMANENT, Flags: netlink.NTF_SELF,
				IP: peer.AsSlice(), HardwareAddr: make(net.HardwareAddr, 6),
			}))
		}
		return err
	})
	return t, err
}

// The temporary names of a host's macvlan links. configure renames each to eth0.
const (
	hostLink    = "branch"
	clientsLink = "clients" // ConnectClients moves it to the clients' namespace
)

// connect adds the macvlan links of a host and of its clients to the network namespace of process pid. The process has no access
// to the tunnel device itself, so it cannot redirect the tunnel's packets. Nor can it add a link: Linux 7.3 requires NET_ADMIN in
// the tunnel's namespace for that.
func (t tunnel) connect(pid int, b realhost.Boot) error {
	return t.network.do(func() error {
		if err := netlink.LinkSetUp(t.link); err != nil {
			return err
		}
		if err := t.addMacvlan(hostLink, pid, b.Endpoint); err != nil {
			return err
		}
		return t.addMacvlan(clientsLink, pid, b.Clients)
	})
}

// remove deletes the tunnel and its macvlan links now. The kernel would only do so some time after their processes have exited.
func (t tunnel) remove() error {
	defer t.network.close()
	return t.network.do(func() error { return netlink.LinkDel(t.link) })
}

// addMacvlan adds a macvlan link on the tunnel to the network namespace of process pid. The MAC address is derived from id.
func (t tunnel) addMacvlan(name string, pid int, id netip.Addr) error {
	err := netlink.LinkAdd(&netlink.Macvlan{Mode: netlink.MACVLAN_MODE_BRIDGE,
		Name: name, ParentIndex: t.link.Attrs().Index, Namespace: netlink.NsPid(pid), TxQLen: -1, HardwareAddr: hardwareAddress(id)})
	if err != nil {
		return fmt.Errorf("add a network link (requires the macvlan kernel module): %w", err)
	}
	return nil
}

// hardwareAddress derives a MAC address from id. It must be stable across boots, because the other machines cache it.
func hardwareAddress(id netip.Addr) net.HardwareAddr {
	return append(net.HardwareAddr{2, 0}, id.AsSlice()...)
}

// configure makes a link the eth0 of the thread's network namespace.
func configure(name string, address netip.Addr, ipv6 ...netip.Addr) error {
	link, err := netlink.LinkByName(name)
	if err != nil {
		return err
	}
	return errors.Join(
		netlink.LinkSetUp(&netlink.Device{Name: "lo"}),
		netlink.LinkSetName(link, "eth0"),
		netlink.LinkSetUp(link),
		netlink.AddrAdd(link, &netlink.Addr{IPNet: netlink.NewIPNet(address.AsSlice())}),
		addDefaultRoute(link),
		addIPv6(link, ipv6),
	)
}

// addIPv6 adds IPv6 addresses to a link, skipping duplicate address detection, and adds an on-link default route.
func addIPv6(link netlink.Link, addresses []netip.Addr) error {
	if len(addresses) == 0 {
		return nil
	}
	for _, address := range addresses {
		if err := netlink.AddrAdd(link, &netlink.Addr{IPNet: netlink.NewIPNet(address.AsSlice()), Flags: unix.IFA_F_NODAD}); err != nil {
			return fmt.Errorf("add the address %s, which needs a kernel with IPv6: %w", address, err)
		}
	}
	everywhere := &net.IPNet{IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}
	return netlink.RouteAdd(&netlink.Route{LinkIndex: link.Attrs().Index, Dst: everywhere})
}

// addDefaultRoute adds an on-link default route. Scripts and Ansible use this route to find a host's own address.
func addDefaultRoute(link netlink.Link) error {
	everywhere := &net.IPNet{IP: net.IPv4zero, Mask: net.CIDRMask(0, 32)}
	return netlink.RouteAdd(&netlink.Route{LinkIndex: link.Attrs().Index, Scope: netlink.SCOPE_LINK, Dst: everywhere})
}

// KeepRoute restores the default route whenever eth0 comes up, just as a real server regains its subnet route.
func KeepRoute() error {
	updates := make(chan netlink.LinkUpdate)
	go func() {
		for update := range updates {
			if is := update.Attrs(); is.Name == "eth0" && is.Flags&net.FlagUp != 0 {
				_ = addDefaultRoute(update.Link) // it may still exist
			}
		}
	}()
	return netlink.LinkSubscribe(updates, nil)
}

// allowPing lets every user ping without NET_RAW: see icmp(7). The setting belongs to the thread's network namespace.
func allowPing() {
	_ = os.WriteFile("/proc/sys/net/ipv4/ping_group_range", []byte("0 65535"), 0) // not fatal: only ping will not work
}
