package port

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"
)

// LookupSocket returns the socket of an established IPv4 connection, by its own address and that of its peer. It fails if no
// process in this network namespace holds that socket. It does not read /proc/net/tcp, because that file skips lines
// while other connections come and go.
func LookupSocket(local, remote netip.AddrPort) (Socket, error) {
	answer, err := ask(local, remote)
	if err != nil {
		return Socket{}, fmt.Errorf("look up the connection from %s to %s: %w", local, remote, err)
	}

	// A socket that its process has closed has no inode, and may be reported as root's. If the connection is gone
	// altogether, the kernel reports a listener on the same port instead (inet_lookup in include/net/inet_hashtables.h).
	if answer.Inode == 0 || answer.State == unix.BPF_TCP_LISTEN {
		return Socket{}, fmt.Errorf("no process owns the connection from %s to %s", local, remote)
	}
	return Socket{UID: int(answer.UID), Inode: answer.Inode}, nil
}

// ask sends one query to the kernel.
func ask(local, remote netip.AddrPort) (inetDiagAnswer, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return inetDiagAnswer{}, os.NewSyscallError("socket", err)
	}
	defer unix.Close(fd)

	message, err := binary.Append(nil, binary.NativeEndian, newRequest(local, remote))
	if err != nil {
		return inetDiagAnswer{}, err
	}
	if _, err := unix.Write(fd, message); err != nil {
		return inetDiagAnswer{}, os.NewSyscallError("write", err)
	}

	var answer inetDiagAnswer
	message = make([]byte, binary.Size(answer))
	if _, err := unix.Read(fd, message); err != nil {
		return inetDiagAnswer{}, os.NewSyscallError("read", err)
	}
	if _, err := binary.Decode(message, binary.NativeEndian, &answer); err != nil {
		return inetDiagAnswer{}, err
	}
	if answer.Header.Type != unix.SOCK_DIAG_BY_FAMILY {
		return inetDiagAnswer{}, errors.New("sock_diag did not find the socket")
	}
	return answer, nil
}

func newRequest(local, remote netip.AddrPort) inetDiagRequest {
	request := inetDiagRequest{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP, States: ^uint32(0), Cookie: ^uint64(0)}
	request.Header = unix.NlMsghdr{Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	for i, end := range []netip.AddrPort{local, remote} {
		binary.BigEndian.PutUint16(request.Ports[i][:], end.Port())
		copy(request.Addresses[i][:], end.Addr().Unmap().AsSlice())
	}
	return request
}

// inetDiagRequest is a netlink message with an inet_diag_req_v2.
type inetDiagRequest struct {
	Header           unix.NlMsghdr
	Family, Protocol uint8
	_                [2]byte
	States           uint32
	Ports            [2][2]byte
	Addresses        [2][16]byte
	_                uint32
	Cookie           uint64
}

// inetDiagAnswer is a netlink message with an inet_diag_msg.
type inetDiagAnswer struct {
	Header unix.NlMsghdr
	_      uint8
	State  uint8
	_      [62]byte
	UID    uint32
	Inode  uint32
}
