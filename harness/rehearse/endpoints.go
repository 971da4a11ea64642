package rehearse

import (
	"fmt"
	"net"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/socketowner"
	"github.com/etcd-firedrill/firedrill/harness/rehearse/internal/tlsproxy"
)

// openPlainEndpoints gives each member a loopback port that serves plain HTTP to this user only, because the program of
// --verify need not support certificates. If the program has to log in by a certificate, it uses the members' own ports.
func (r *rehearsal) openPlainEndpoints() error {
	if r.o.Verify == "" || r.certificateUser() != "" {
		return nil
	}

	unprotected := socketowner.Check()
	if unprotected != nil {
		warning := fmt.Sprintf("other users of this machine can read the restored data through the ports for --verify (%v); "+
			"load the kernel module tcp_diag, or leave out --verify", unprotected)
		r.say(harness.WarningEvent, "", "%s", warning)
		r.note("%s", warning)
	}

	for _, m := range r.members {
		listener, err := net.Listen("tcp4", "127.0.0.1:0")
		if err != nil {
			return fmt.Errorf("open a port to %s for --verify: %w", m.Name(), err)
		}
		if unprotected == nil {
			listener = socketowner.Restrict(listener)
		}
		m.plain = tlsproxy.Start(listener, m.ClientAddress(), r.client.TLS)
	}
	return nil
}

// closePlainEndpoints closes the ports of openPlainEndpoints, and their connections.
func (r *rehearsal) closePlainEndpoints() {
	for _, m := range r.members {
		if m.plain != nil {
			m.plain.Close()
		}
	}
}

// verifyEndpoint returns the address at which the program of --verify reaches the member.
func (m *member) verifyEndpoint() string {
	if m.plain == nil {
		return m.ClientAddress()
	}
	return m.plain.Address()
}

// advertisedURL returns the client URL in the member list. It must work for the program of --verify, because
// `etcdctl --cluster` and other clients take their endpoints from that list.
func (m *member) advertisedURL() string {
	if m.plain == nil {
		return m.clientURL
	}
	return "http://" + m.plain.Address()
}
