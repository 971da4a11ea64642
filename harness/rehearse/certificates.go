package rehearse

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// memberTLS holds the paths of the TLS files for each member's client port and peer port.
var memberTLS = harness.TLSFiles{
	CA:       "/root/pki/ca.crt",
	Cert:     "/root/pki/server.crt",
	Key:      "/root/pki/server.key",
	PeerCert: "/root/pki/server.crt",
	PeerKey:  "/root/pki/server.key",
}

// The certificate with which a member connects to its peers. It names no address, so etcd does not compare it with the
// source of the connection, which a service mesh may change (checkCertSAN in etcd's client/pkg/transport).
const (
	peerClientCertPath = "/root/pki/peer-client.crt"
	peerClientKeyPath  = "/root/pki/peer-client.key"
)

// tlsFlags returns the server flags by which a member requires a certificate of the rehearsal's CA on both ports.
func tlsFlags() []string {
	return append(memberTLS.Flags(), "peer-client-cert-file="+peerClientCertPath, "peer-client-key-file="+peerClientKeyPath)
}

// issueCertificates creates a CA for this rehearsal, and issues certificates to the client and to every member. They keep other
// users, machines and Pods away from the restored data on every runtime. The CA's key never leaves this process.
func (r *rehearsal) issueCertificates(ctx context.Context) (err error) {
	now := time.Now()
	r.authority, err = pki.New("rehearsal "+r.report.ID, now)
	if err != nil {
		return err
	}

	r.certificate, err = r.authority.IssueAs(r.certificateUser(), now)
	if err != nil {
		return fmt.Errorf("issue the client certificate: %w", err)
	}
	r.client.TLS, err = r.authority.ClientConfig(r.certificate)
	if err != nil {
		return err
	}

	return crew.Do(r.members, func(m *member) error { return r.installCertificates(ctx, m, now) })
}

// installCertificates puts a member's certificates on its host.
func (r *rehearsal) installCertificates(ctx context.Context, h harness.Host, now time.Time) error {
	reached, _, err := net.SplitHostPort(h.ClientAddress())
	if err != nil {
		return fmt.Errorf("issue a certificate to %s: %w", h.Name(), err)
	}
	server, err := r.authority.Issue(h.Name(), now, h.PeerAddress(), reached, "127.0.0.1")
	if err != nil {
		return err
	}
	peerClient, err := r.authority.IssueClient("peer-"+h.Name(), now)
	if err != nil {
		return err
	}

	files := []pki.File{
		pki.NewFile(memberTLS.CA, r.authority.CertPEM()),
		pki.NewFile(memberTLS.Cert, server.CertPEM()),
		pki.NewFile(memberTLS.Key, server.KeyPEM()),
		pki.NewFile(peerClientCertPath, peerClient.CertPEM()),
		pki.NewFile(peerClientKeyPath, peerClient.KeyPEM()),
	}
	for _, f := range files {
		if err := h.Upload(ctx, f.Path, f.Mode, bytes.NewReader(f.Data())); err != nil {
			return err
		}
	}
	return nil
}
