//go:build linux

package linkfault

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"

	"golang.org/x/sys/unix"
)

// frame is an IPv4 Ethernet frame, prefixed with a virtio_net_hdr that preserves the checksum and segmentation offload
// information.
type frame []byte

const (
	ipHeader = 10 + 14
	maxFrame = ipHeader + 1<<16
)

func (f frame) destination() string {
	return netip.AddrFrom4([4]byte(f[ipHeader+16:])).String()
}

// packetSocket receives the frames that were diverted to lo, and sends frames past the filters: see packet(7). The kernel
// itself discards a diverted frame, because its hardware address is that of another host.
type packetSocket int

// ipv4 is the protocol in the network's byte order.
var ipv4 = binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))

// packetType is SKF_AD_OFF + SKF_AD_PKTTYPE of the kernel's linux/filter.h.
const packetType = 0xfffff004

var forOtherHosts = []unix.SockFilter{
	{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: packetType},
	{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.PACKET_OTHERHOST, Jf: 1},
	{Code: unix.BPF_RET | unix.BPF_K, K: maxFrame},
	{Code: unix.BPF_RET | unix.BPF_K},
}

func newPacketSocket() (packetSocket, error) {
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, fmt.Errorf("open a packet socket: %w", err)
	}
	program := unix.SockFprog{Len: uint16(len(forOtherHosts)), Filter: &forOtherHosts[0]}
	return packetSocket(fd), errors.Join(
		unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &program),
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF, 64*maxFrame),
		unix.SetsockoptInt(fd, unix.SOL_PACKET, unix.PACKET_VNET_HDR, 1),
		unix.SetsockoptInt(fd, unix.SOL_PACKET, unix.PACKET_QDISC_BYPASS, 1),
		unix.Bind(fd, &unix.SockaddrLinklayer{Protocol: ipv4, Ifindex: loopback}),
	)
}

// receive waits for a frame. It ignores read errors, which are transient: a bad frame, a signal, or lo going down.
func (s packetSocket) receive(buffer []byte) frame {
	for {
		if n, _ := unix.Read(int(s), buffer); n >= ipHeader+20 {
			return buffer[:n]
		}
	}
}

// send transmits a frame on the interface with this index. The frame is dropped if the interface is down.
func (s packetSocket) send(f frame, index int) {
	_ = unix.Sendto(int(s), f, 0, &unix.SockaddrLinklayer{Protocol: ipv4, Ifindex: index})
}
