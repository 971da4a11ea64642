//go:build linux

package process

import (
	"bufio"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkSenders returns an error if the kernel cannot report the owner of a socket.
func checkSenders() error {
	if err := port.CheckOwners(); err != nil {
		return hint.Add(fmt.Errorf("network faults require sock_diag: %w", err), "modprobe tcp_diag, or use --runtime container")
	}
	return nil
}

// tellSenders answers an agent's queries about which host opened a connection, until the agent exits. On loopback every
// connection comes from 127.0.0.1, so only /proc can identify the host.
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

// socketOf returns the socket of a connection as /proc/PID/fd names it, or "" if no process has it.
func socketOf(from, to string) string {
	source, _ := netip.ParseAddrPort(from)
	destination, _ := netip.ParseAddrPort(to)
	socket, err := port.LookupSocket(source, destination)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("socket:[%d]", socket.Inode)
}
