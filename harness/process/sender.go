//go:build linux

package process

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// checkSenders returns an error if this kernel does not say who has a socket.
func checkSenders() error {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	if socketOf(l.Addr().String(), "0.0.0.0:0") == "" {
		return hint.Add(fmt.Errorf("a network that can fail needs sock_diag, and the kernel does not find the socket at %s", l.Addr()), "modprobe tcp_diag, or use --runtime container")
	}
	return nil
}

// tellSenders answers an agent until it ends. On loopback every connection comes from 127.0.0.1, so only /proc shows which
// host has opened it.
func (m *machine) tellSenders(session *os.File) {
	defer session.Close()
	for questions := bufio.NewScanner(session); questions.Scan(); {
		from, to, _ := strings.Cut(questions.Text(), " ")
		fmt.Fprintln(session, m.senderOf(from, to))
	}
}

// senderOf returns the address of the host whose process has this connection, "client" if none has, and "?" if it is closed.
func (m *machine) senderOf(from, to string) string {
	socket := socketOf(from, to)
	if socket == "" {
		return "?"
	}
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, proc := range processes {
		root, err := os.Readlink(proc + "/root")
		if err != nil || !within(filepath.Dir(m.dir), root) {
			continue
		}
		descriptors, _ := os.ReadDir(proc + "/fd")
		for _, fd := range descriptors {
			if target, _ := os.Readlink(proc + "/fd/" + fd.Name()); target == socket {
				address, _ := m.addressOf(filepath.Base(filepath.Dir(root)))
				return address
			}
		}
	}
	if socketOf(from, to) == "" { // a host may have closed it meanwhile
		return "?"
	}
	return "client"
}

// socketOf returns the socket of a connection as /proc/PID/fd names it, "" if no process has it. It asks by sock_diag(7),
// because /proc/net/tcp skips lines while other connections come and go.
func socketOf(from, to string) string {
	source, _ := netip.ParseAddrPort(from)
	destination, _ := netip.ParseAddrPort(to)
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return ""
	}
	defer syscall.Close(fd)
	request := inetDiagRequest{Family: syscall.AF_INET, Protocol: syscall.IPPROTO_TCP, States: ^uint32(0), Cookie: ^uint64(0)}
	request.Header = unix.NlMsghdr{Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	for i, end := range []netip.AddrPort{source, destination} {
		binary.BigEndian.PutUint16(request.Ports[i][:], end.Port())
		copy(request.Addresses[i][:], end.Addr().AsSlice())
	}
	message, _ := binary.Append(nil, binary.NativeEndian, request)
	if _, err := syscall.Write(fd, message); err != nil {
		return ""
	}
	var answer inetDiagAnswer
	message = make([]byte, binary.Size(answer))
	if _, err := syscall.Read(fd, message); err != nil {
		return ""
	}
	if _, err := binary.Decode(message, binary.NativeEndian, &answer); err != nil || answer.Header.Type != unix.SOCK_DIAG_BY_FAMILY || answer.Inode == 0 {
		return ""
	}
	return fmt.Sprintf("socket:[%d]", answer.Inode)
}

// inetDiagRequest and inetDiagAnswer are messages with an inet_diag_req_v2 and an inet_diag_msg.
type (
	inetDiagRequest struct {
		Header           unix.NlMsghdr
		Family, Protocol uint8
		_                [2]byte
		States           uint32
		Ports            [2][2]byte
		Addresses        [2][16]byte
		_                uint32
		Cookie           uint64
	}
	inetDiagAnswer struct {
		Header unix.NlMsghdr
		_      [68]byte
		Inode  uint32
	}
)
