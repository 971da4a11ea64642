//go:build linux

package linkfault

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// match is the keys of a filter, which all must match. Offsets count from an IPv4 header without options: see tc-u32(8).
type match []netlink.TcU32Key

var isTCP = netlink.TcU32Key{Off: 8, Mask: 0xff << 16, Val: unix.IPPROTO_TCP << 16}

func fromPort(port uint16) match {
	return match{isTCP, {Off: 20, Mask: 0xffff << 16, Val: uint32(port) << 16}}
}

func toPort(port uint16) match {
	return match{isTCP, {Off: 20, Mask: 0xffff, Val: uint32(port)}}
}

func toAddress(address netip.Addr) match {
	return match{{Off: 16, Mask: 0xffffffff, Val: binary.BigEndian.Uint32(address.AsSlice())}}
}

// rule either diverts outgoing packets or lets them pass. The first rule that matches decides.
type rule struct {
	match  match
	divert bool
}

// loopback is the index of lo in every network namespace.
const loopback = 1

// filters manages the traffic control (tc) rules on one interface. Firewall tools neither list nor flush these rules.
type filters struct {
	kernel   *netlink.Handle
	index    int
	priority uint16 // priority of the active rules; alternates between 1 and 2
}

// newFilters prepares an interface of the thread's network namespace. It fails if the kernel cannot divert packets.
func newFilters(name string) (*filters, error) {
	kernel, err := netlink.NewHandle(unix.NETLINK_ROUTE)
	if err != nil {
		return nil, err
	}
	device, err := kernel.LinkByName(name)
	if err != nil {
		return nil, err
	}
	f := &filters{kernel: kernel, index: device.Attrs().Index, priority: 1}
	return f, errors.Join(f.replace([]rule{{match: toPort(0), divert: true}}), f.replace(nil))
}

// replace installs new rules before it removes the old ones, so that no packet leaks through a partition during the update. It
// still works if root on the host has removed the qdisc or the old rules.
func (f *filters) replace(rules []rule) error {
	err := f.kernel.QdiscAdd(&netlink.Clsact{
		LinkIndex: f.index, Parent: netlink.HANDLE_CLSACT, Handle: netlink.MakeHandle(0xffff, 0)})
	if err != nil && !errors.Is(err, unix.EEXIST) {
		return fmt.Errorf("add a clsact qdisc (requires the sch_ingress kernel module): %w", err)
	}
	next := f.priority%2 + 1
	for _, r := range rules {
		filter := f.filter(next)
		filter.Sel = &netlink.TcU32Sel{Flags: netlink.TC_U32_TERMINAL, Keys: r.match}
		if r.divert {
			filter.Actions = []netlink.Action{netlink.NewMirredAction(loopback)}
		}
		if err := f.kernel.FilterAdd(filter); err != nil {
			return fmt.Errorf("add a traffic filter (requires the cls_u32 and act_mirred kernel modules): %w", err)
		}
	}
	_ = f.kernel.FilterDel(f.filter(f.priority)) // there may be none
	f.priority = next
	return nil
}

func (f *filters) filter(priority uint16) *netlink.U32 {
	return &netlink.U32{
		LinkIndex: f.index, Parent: netlink.HANDLE_MIN_EGRESS, Priority: priority, Protocol: unix.ETH_P_IP}
}
