//go:build linux

package unreached

import (
	"encoding/binary"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
)

// socket is a line of a table such as /proc/net/tcp.
type socket struct {
	protocol      string
	local, remote netip.AddrPort
	inode         string
	owner         process
}

// socketsOf returns the sockets that these processes have open, for IPv4 and IPv6.
func socketsOf(processes []process, protocols ...string) (sockets []socket) {
	owners := map[string]process{}
	for _, p := range processes {
		for _, inode := range p.inodes() {
			owners[inode] = p
		}
	}
	if len(owners) == 0 {
		return nil
	}
	for _, protocol := range protocols {
		for line := range strings.Lines(table(protocol) + table(protocol+"6")) {
			const local, remote, inode = 1, 2, 9
			fields := strings.Fields(line)
			if len(fields) <= inode {
				continue
			}
			if owner, ok := owners[fields[inode]]; ok {
				sockets = append(sockets, socket{protocol, endpoint(fields[local]), endpoint(fields[remote]), fields[inode], owner})
			}
		}
	}
	return sockets
}

// table reads a socket table of this thread's network namespace. It avoids /proc/net, which shows the main thread's namespace:
// that thread may have switched to the namespace of boot.Clients.
func table(name string) string {
	text, _ := os.ReadFile("/proc/thread-self/net/" + name) // a kernel may lack IPv6
	return string(text)
}

// endpoint parses an address and a port such as 0100007F:0035. Each eight digits of the address are a number in the machine's byte order.
func endpoint(field string) netip.AddrPort {
	digits, portDigits, _ := strings.Cut(field, ":")
	var bytes []byte
	for word := range slices.Chunk([]byte(digits), 8) {
		number, _ := strconv.ParseUint(string(word), 16, 32)
		bytes = binary.NativeEndian.AppendUint32(bytes, uint32(number))
	}
	address, _ := netip.AddrFromSlice(bytes)
	port, _ := strconv.ParseUint(portDigits, 16, 16)
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}
