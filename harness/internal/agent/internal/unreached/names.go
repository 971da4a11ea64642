//go:build linux

package unreached

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// maxQuery is the largest message over UDP, by RFC 1035.
const maxQuery = 512

// nameServer answers the DNS queries for the drill's machines, and all others with NXDOMAIN.
type nameServer struct {
	hostsFile  string // has the machines' current addresses
	shortNames layout.ShortNames
	// onlyGuesses hides the names in hostsFile. A container has its own copy, without the names that Docker resolves.
	onlyGuesses bool
	// report is called before the answer, while the querying process and its runbook step are still running.
	report func(realstep.Step)
	log    attemptLog
}

// serve answers queries until conn is closed.
func (s nameServer) serve(conn *net.UDPConn) {
	for {
		packet := make([]byte, maxQuery)
		n, from, err := conn.ReadFromUDPAddrPort(packet)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		var query dnsmessage.Message
		if query.Unpack(packet[:n]) != nil || len(query.Questions) == 0 {
			continue
		}
		go func() {
			address := s.lookUp(query.Questions[0], from.Port())
			if answer, err := buildAnswer(query, address); err == nil {
				_, _ = conn.WriteToUDPAddrPort(answer, from) // the process may have ended
			}
		}()
	}
}

// lookUp returns the address for a query from a local port, or the zero address. It reports a guess, and a runbook's failure.
func (s nameServer) lookUp(q dnsmessage.Question, port uint16) netip.Addr {
	name := strings.TrimSuffix(q.Name.String(), ".")
	hosts, _ := os.ReadFile(s.hostsFile) // an unreadable file has no addresses
	if address := addressOf(name, string(hosts)); address.IsValid() {
		if s.onlyGuesses {
			return netip.Addr{}
		}
		return address
	}

	address := addressOf(s.shortNames.Host(name), string(hosts))
	if q.Type == dnsmessage.TypeAAAA { // it accompanies an A query
		return address
	}
	step, byRunbook := describeQuery(name, port)
	switch {
	case address.IsValid():
		step.Kind = realstep.GuessedName
		s.report(step)
	case byRunbook && isNeeded(q.Type, step):
		s.report(step)
	case q.Type == dnsmessage.TypeA:
		s.log.add(name, func(from socket) bool { return !s.onlyGuesses && from.protocol == "udp" && from.local.Port() == port })
	}
	return address
}

// addressOf returns the IPv4 address of a name in a text in the format of hosts(5), or the zero address.
func addressOf(name, hosts string) netip.Addr {
	for line := range strings.Lines(strings.ToLower(hosts)) {
		entry, _, _ := strings.Cut(line, "#")
		fields := strings.Fields(entry)
		if len(fields) < 2 || !slices.Contains(fields[1:], strings.ToLower(name)) {
			continue
		}
		if address, _ := netip.ParseAddr(fields[0]); address.Is4() {
			return address
		}
	}
	return netip.Addr{}
}

// describeQuery returns the report of a query from a local port. It names the process only if that belongs to a runbook or a job.
func describeQuery(name string, port uint16) (_ realstep.Step, byRunbook bool) {
	for _, s := range socketsOf(runbookProcesses(), "udp") {
		if s.local.Port() == port {
			return s.owner.unreached(name), true
		}
	}
	return realstep.Step{Title: name}, false
}

// dnsClients send only the queries that their caller has asked for.
var dnsClients = []string{"delv", "dig", "host", "mdig", "nslookup", "nsupdate"}

// isNeeded reports whether a program depends on the answer to a query. Most can do without other types than A. The machine's own
// name is ignored, because sudo looks it up.
func isNeeded(kind dnsmessage.Type, query realstep.Step) bool {
	own, _ := os.Hostname() // on error, no name is ignored
	return !strings.EqualFold(query.Title, own) && (kind == dnsmessage.TypeA || slices.Contains(dnsClients, path.Base(query.Key)))
}

// buildAnswer answers the first question of a query. Without an address, the answer is NXDOMAIN.
func buildAnswer(query dnsmessage.Message, address netip.Addr) ([]byte, error) {
	q := query.Questions[0]
	answer := dnsmessage.Message{
		ID: query.ID, Response: true, RecursionDesired: query.RecursionDesired, RecursionAvailable: true,
		Questions: []dnsmessage.Question{q},
	}
	if !address.IsValid() {
		answer.RCode = dnsmessage.RCodeNameError
	} else if q.Type == dnsmessage.TypeA {
		answer.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: dnsmessage.ClassINET},
			Body:   &dnsmessage.AResource{A: address.As4()},
		}}
	}
	return answer.Pack()
}
