package rehearse

import (
	"fmt"
	"net"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// needsPlainEndpoints reports whether the --verify program gets ports without TLS, because it need not support certificates. If
// it has to log in by a certificate, it uses the members' own ports.
func (r *rehearsal) needsPlainEndpoints() bool { return r.o.Verify != "" && r.certificateUser() == "" }

// checkPlainEndpoints returns an error if those ports could not be restricted to this user.
func (r *rehearsal) checkPlainEndpoints() error {
	if !r.needsPlainEndpoints() {
		return nil
	}
	if err := port.CheckOwners(); err != nil {
		return hint.Add(fmt.Errorf("rehearse: other users could read the restored data through the ports for --verify: %w", err),
			"run the rehearsal on Linux with the kernel module tcp_diag, or omit --verify")
	}
	return nil
}

// openPlainEndpoints gives each member a loopback port that serves plain HTTP to this user only.
func (r *rehearsal) openPlainEndpoints() error {
	if !r.needsPlainEndpoints() {
		return nil
	}
	for _, m := range r.members {
		listener, err := net.Listen("tcp4", "127.0.0.1:0")
		if err != nil {
			return fmt.Errorf("open a port to %s for --verify: %w", m.Name(), err)
		}
		m.restricted = port.Restrict(listener)
		m.plain = startTLSProxy(m.restricted, m.ClientAddress(), r.client.TLS)
	}
	return nil
}

// noteRefusedClients notes connections of other users, because the --verify program may have made them. They do not change the
// verdict, because anybody can make them.
func (r *rehearsal) noteRefusedClients() {
	var refused int64
	for _, m := range r.members {
		if m.restricted != nil {
			refused += m.restricted.Refused()
		}
	}
	if refused > 0 {
		r.note("hint: firedrill refused %s from other users; if %s uses sudo -u or a container, run its clients as your own user or as root",
			words.Count(refused, "connection"), r.o.Verify)
	}
}

// closePlainEndpoints closes the ports of openPlainEndpoints, and their connections.
func (r *rehearsal) closePlainEndpoints() {
	for _, m := range r.members {
		if m.plain != nil {
			m.plain.Close()
		}
	}
}

// verifyEndpoint returns the address at which the --verify program reaches the member.
func (m *member) verifyEndpoint() string {
	if m.plain == nil {
		return m.ClientAddress()
	}
	return m.plain.Address()
}

// advertisedURL returns the client URL in the member list. It must work for the --verify program, because `etcdctl --cluster`
// and other clients take their endpoints from that list.
func (m *member) advertisedURL() string {
	if m.plain == nil {
		return m.clientURL
	}
	return "http://" + m.plain.Address()
}
