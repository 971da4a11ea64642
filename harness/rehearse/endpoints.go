package rehearse

import (
	"fmt"
	"net"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/socketowner"
	"github.com/etcd-firedrill/firedrill/harness/rehearse/internal/tlsproxy"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// openPlainEndpoints gives each member a loopback port that serves plain HTTP to this user only, because the --verify program
// need not support certificates. If the program has to log in by a certificate, it uses the members' own ports.
func (r *rehearsal) openPlainEndpoints() error {
	if r.o.Verify == "" || r.certificateUser() != "" {
		return nil
	}

	unprotected := socketowner.Check()
	if unprotected != nil {
		r.warn("other users of this machine can read the restored data through the ports for --verify (%v); "+
			"load the kernel module tcp_diag, or omit --verify", unprotected)
	}

	for _, m := range r.members {
		listener, err := net.Listen("tcp4", "127.0.0.1:0")
		if err != nil {
			return fmt.Errorf("open a port to %s for --verify: %w", m.Name(), err)
		}
		if unprotected == nil {
			m.restricted = socketowner.Restrict(listener)
			listener = m.restricted
		}
		m.plain = tlsproxy.Start(listener, m.ClientAddress(), r.client.TLS)
	}
	return nil
}

// warnOfGatewayPort warns if a flag of the user's opens a port that may need no certificate.
func (r *rehearsal) warnOfGatewayPort() {
	if settings.OpensPlainGateway(r.plan.args) {
		r.warn("other users can read and change the restored data, because --etcd-arg opens a port without TLS; omit --listen-client-http-urls")
	}
}

// warn reports a warning at once, and repeats it in the result.
func (r *rehearsal) warn(format string, args ...any) {
	r.say(harness.WarningEvent, "", format, args...)
	r.note(format, args...)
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
