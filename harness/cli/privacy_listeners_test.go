//go:build linux

package cli

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// probeTimeout is how long a listener may take to answer. A silent listener fails the test, because it may only be slow.
const probeTimeout = 30 * time.Second

// checkListeners connects to every listener of the run as another user.
func (r *markedRun) checkListeners() {
	tcp, unix := r.discoverListeners()
	r.t.Logf("listeners that this machine can address: %q %q", tcp, unix)
	r.checkOwnerGetsMarker(tcp)

	probe := accessProbe{Marker: r.marker, AsNobody: true, Timeout: probeTimeout, Sockets: unix, Endpoints: tcp, Writes: true}
	for _, access := range probe.run(r.t) {
		r.t.Errorf("listeners: another user %s %s, want a refusal", access.Kind, access.Target)
	}
}

// checkOwnerGetsMarker is the positive control. It shows that the discovery finds the cluster, and that the probe can read it.
// The program of --verify must get the value by plain HTTP.
func (r *markedRun) checkOwnerGetsMarker(discovered []string) {
	probe := accessProbe{Marker: r.marker, Timeout: probeTimeout, Endpoints: discovered}
	scheme := ""
	if r.command == "rehearse" {
		endpoint := r.verifyEndpoint()
		if !slices.Contains(discovered, endpoint) {
			r.t.Fatalf("control: ETCDCTL_ENDPOINTS is %q, want one of the discovered listeners", endpoint)
		}
		probe.Endpoints = []string{endpoint}
		scheme = "http://"
	}

	r.await("the run's own user reads the marked value", func() (bool, string) {
		gained := probe.run(r.t)
		reads := slices.ContainsFunc(gained, func(a gainedAccess) bool { return a.Kind == readsMarker && strings.HasPrefix(a.Target, scheme) })
		return reads, fmt.Sprintf("the user's access is %q", gained)
	})
}

// verifyEndpoint returns ETCDCTL_ENDPOINTS of the paused --verify program.
func (r *markedRun) verifyEndpoint() string {
	sleeper, _ := r.sleeper()
	for variable := range strings.SplitSeq(sleeper.read("environ"), "\x00") {
		if value, ok := strings.CutPrefix(variable, "ETCDCTL_ENDPOINTS="); ok {
			return value
		}
	}
	return ""
}

// discoverListeners returns the addresses by which a user of this machine can connect to the run's TCP and Unix sockets.
func (r *markedRun) discoverListeners() (tcp, unix []string) {
	addresses := map[string][]netip.Addr{}
	for _, c := range r.containers() {
		addresses[c.id] = slices.DeleteFunc(c.addresses, func(a netip.Addr) bool { return !r.isNeighbour(a) })
		tcp = append(tcp, c.published...)
	}

	for _, p := range r.processes() {
		for _, listener := range p.tcpListeners("/proc/self") {
			if r.hosts == processHosts && isBlockKeeper(listener.Addr()) {
				continue
			}
			tcp = append(tcp, netip.AddrPortFrom(loopbackIfAny(listener.Addr()), listener.Port()).String())
		}
		for _, listener := range p.tcpListeners(p.dir()) {
			for _, address := range addresses[p.container] {
				tcp = append(tcp, netip.AddrPortFrom(address, listener.Port()).String())
			}
		}
		unix = append(unix, p.unixListeners()...)
	}
	// A socket in a chroot or a mounted directory has another path here than in its process.
	unix = append(unix, filesBelow(r.dir, fs.ModeSocket)...)

	slices.Sort(tcp)
	slices.Sort(unix)
	return slices.Compact(tcp), slices.Compact(unix)
}

// isBlockKeeper reports whether an address is the one by which hosts that are processes reserve their block of loopback
// addresses. Its listeners never accept a connection: see harness/process/block.go.
func isBlockKeeper(address netip.Addr) bool {
	return address.Is4() && address.IsLoopback() && address.As4()[3] == 254
}

// isNeighbour reports whether this machine has an interface in the network of an address. Otherwise no user can reach the
// address, and a connection to it would leave by the default route.
func (r *markedRun) isNeighbour(address netip.Addr) bool {
	own, err := net.InterfaceAddrs()
	r.must(err)
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		network, err := netip.ParsePrefix(a.String())
		return err == nil && network.Contains(address)
	})
}

// loopbackIfAny returns the address at which this machine reaches one of its listeners.
func loopbackIfAny(address netip.Addr) netip.Addr {
	if address.IsUnspecified() {
		return netip.MustParseAddr("127.0.0.1")
	}
	return address.Unmap()
}

// ownSockets returns the fields of those lines in a table of /proc/PID/net that describe a socket of the process.
func (p runProcess) ownSockets(table string, inodeColumn int) (rows [][]string) {
	open := map[string]bool{}
	descriptors, _ := filepath.Glob(p.dir() + "/fd/*")
	for _, descriptor := range descriptors {
		target, _ := os.Readlink(descriptor)
		open[target] = true
	}

	text, _ := os.ReadFile(table) // the process may have ended
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if len(fields) > inodeColumn && open["socket:["+fields[inodeColumn]+"]"] {
			rows = append(rows, fields)
		}
	}
	return rows
}

// tcpListeners returns the addresses at which the process listens in the network namespace of procDir. The columns are
// described in the kernel's Documentation/networking/proc_net_tcp.rst.
func (p runProcess) tcpListeners(procDir string) (listeners []netip.AddrPort) {
	const local, state, inode = 1, 3, 9
	const listening = "0A"

	for _, table := range []string{"/net/tcp", "/net/tcp6"} {
		for _, row := range p.ownSockets(procDir+table, inode) {
			if row[state] == listening {
				listeners = append(listeners, parseProcAddress(row[local]))
			}
		}
	}
	return listeners
}

// parseProcAddress parses an address such as 0100007F:094B, which consists of 32-bit words in the machine's byte order.
func parseProcAddress(text string) netip.AddrPort {
	addressText, portText, _ := strings.Cut(text, ":")
	words, _ := hex.DecodeString(addressText)
	port, _ := strconv.ParseUint(portText, 16, 16)

	var octets []byte
	for word := range slices.Chunk(words, 4) {
		octets = binary.NativeEndian.AppendUint32(octets, binary.BigEndian.Uint32(word))
	}
	address, _ := netip.AddrFromSlice(octets)
	return netip.AddrPortFrom(address, uint16(port))
}

// unixListeners returns the Unix sockets of the process that have the same name on this machine. The columns are described
// in proc_pid_net(5).
func (p runProcess) unixListeners() (names []string) {
	const flags, inode, name = 3, 6, 7
	const listening = "00010000"

	// An abstract name is valid in one network namespace.
	for _, row := range p.ownSockets("/proc/self/net/unix", inode) {
		if row[flags] == listening && strings.HasPrefix(row[name], "@") {
			names = append(names, row[name])
		}
	}

	for _, row := range p.ownSockets(p.dir()+"/net/unix", inode) {
		if row[flags] == listening && isSameFile(row[name], p.dir()+"/root"+row[name]) {
			names = append(names, row[name])
		}
	}
	return names
}

func isSameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}
