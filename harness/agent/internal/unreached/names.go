//go:build linux

package unreached

import (
	"errors"
	"net"
	"os"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// maxQuery is the largest message over UDP, by RFC 1035.
const maxQuery = 512

// serveNames answers each DNS query with NXDOMAIN until conn is closed. It calls report before it answers, while the querying
// process and its runbook step are still running.
func serveNames(conn *net.UDPConn, report func(process, string)) {
	for {
		query := make([]byte, maxQuery)
		n, from, err := conn.ReadFromUDPAddrPort(query)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		q, answer, err := buildNXDomain(query[:n])
		if err != nil {
			continue
		}
		go func() {
			if name := soughtHost(q); name != "" {
				for _, s := range socketsOfRunbooks("udp") {
					if s.local.Port() == from.Port() {
						report(s.owner, name)
						break
					}
				}
			}
			_, _ = conn.WriteToUDPAddrPort(answer, from) // the process may have ended
		}()
	}
}

// buildNXDomain returns the first question of a DNS query, and an NXDOMAIN response.
func buildNXDomain(query []byte) (q dnsmessage.Question, answer []byte, err error) {
	var parser dnsmessage.Parser
	header, err := parser.Start(query)
	if err != nil {
		return q, nil, err
	}
	if q, err = parser.Question(); err != nil {
		return q, nil, err
	}
	header = dnsmessage.Header{
		ID: header.ID, Response: true, RCode: dnsmessage.RCodeNameError,
		RecursionDesired: header.RecursionDesired, RecursionAvailable: true,
	}
	answer, err = (&dnsmessage.Message{Header: header, Questions: []dnsmessage.Question{q}}).Pack()
	return q, answer, err
}

// soughtHost returns the host name that a process is trying to reach, or "". Only A queries count, because other types either
// accompany an A query or are optional. The machine's own name is ignored, because sudo looks it up.
func soughtHost(q dnsmessage.Question) string {
	name := strings.TrimSuffix(q.Name.String(), ".")
	own, _ := os.Hostname() // on error, no name is ignored
	if q.Type != dnsmessage.TypeA || strings.EqualFold(name, own) {
		return ""
	}
	return name
}
