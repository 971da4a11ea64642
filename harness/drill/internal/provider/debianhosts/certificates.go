package debianhosts

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/certfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// ownTLS holds the paths of the certificates that the drill's own etcdctl uses on a host.
var ownTLS = harness.TLSFiles{CA: "/etc/firedrill/ca.crt", ClientCert: "/etc/firedrill/client.crt", ClientKey: "/etc/firedrill/client.key"}

// CreateAuthority creates a single CA for etcd's clients and peers, and issues the drill's client certificate.
func (p *Provider) CreateAuthority(_ context.Context, drillID string) (err error) {
	c := p.site.Certificates
	c.Issued = &sync.Map{}
	if c.Authority, err = pki.New("etcd of "+drillID, time.Now()); err != nil {
		return err
	}
	first := p.layout.Members[0]
	if !strings.HasPrefix(first.ClientURL, "https:") {
		return nil
	}
	ours, err := p.pairFor(first, "firedrill")
	if err != nil {
		return err
	}
	if c.TLS, err = c.Authority.ClientConfig(ours); err != nil {
		return err
	}
	// We reach the hosts through ports on our 127.0.0.1. A certificate that a runbook issues need not have that name.
	c.TLS.InsecureSkipVerify = true
	c.TLS.VerifyConnection = func(s tls.ConnectionState) error { return c.Verify(s.PeerCertificates, "") }
	if p.layout.Auth != nil {
		c.AppTLS = c.TLS // an auth token takes precedence over the certificate
	}
	return nil
}

// pairFor issues a certificate for these names that a member accepts from a peer and from a client.
func (p *Provider) pairFor(m layout.Member, names ...string) (pki.Pair, error) {
	config := etcdconfig.Of(m.Flags)
	first := func(flag string) string { return cmp.Or(config.List(flag)...) }
	all := append(slices.Clone(names), "localhost", "127.0.0.1", "::1", first("peer-cert-allowed-hostname"), first("client-cert-allowed-hostname"))
	return p.site.Certificates.Authority.IssueAs(commonName(m, names[0]), time.Now(), slices.DeleteFunc(all, func(name string) bool { return name == "" })...)
}

// commonName returns the common name of a machine's certificate: the one that a member demands of peers, or else its name.
func commonName(m layout.Member, machine string) string {
	return cmp.Or(append(etcdconfig.Of(m.Flags).List("peer-cert-allowed-cn"), machine)...)
}

// Certify installs certificates at every path that the host's etcd and the runbooks expect. On a replacement host it also
// starts the services.
func (p *Provider) Certify(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	places := append(slices.Clone(m.Clients), m.TLS, p.layout.Operator)
	for _, side := range []string{"", "peer-"} {
		of := func(flag string) string { return etcdconfig.Of(m.Flags).Get(side + flag) }
		places = append(places, harness.TLSFiles{
			CA: of("trusted-ca-file"), Cert: of("cert-file"), Key: of("key-file"), ClientCert: of("client-cert-file"), ClientKey: of("client-key-file"),
		})
	}
	if p.site.Certificates.TLS != nil {
		places = append(places, ownTLS)
	}
	readable := slices.Concat(m.OperatorKeys, p.layout.Members[0].OperatorKeys)
	names := namesOf(m, h)
	for _, address := range m.IPv6 {
		names = append(names, address.String())
	}
	paths, err := p.placePair(ctx, h, m, names, places, func(key string) bool { return !slices.Contains(readable, key) })
	if err != nil {
		return err
	}
	if err := p.site.GiveToEtcd(ctx, h, paths...); err != nil {
		return err
	}
	if err := p.supplyAtBoot(ctx, h, paths); err != nil {
		return err
	}
	if err := p.nodes.SetUp(ctx, h); err != nil || !p.site.Recorder.Marked(harness.Booted) {
		return err
	}
	return p.installUnitsOfLostHost(ctx, h)
}

// issueToOther gives a host without etcd the certificates of a client.
func (p *Provider) issueToOther(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	isPrivate := func(key string) bool { return !slices.Contains(m.OperatorKeys, key) }
	paths, err := p.placePair(ctx, h, p.layout.Members[0], namesOf(m, h), append(slices.Clone(m.Clients), p.layout.Operator), isPrivate)
	if err != nil {
		return err
	}
	return p.supplyAtBoot(ctx, h, paths)
}

func (p *Provider) issueToWorkstation(ctx context.Context, h harness.Host) error {
	first := p.layout.Members[0]
	_, err := p.placePair(ctx, h, first, []string{h.Name()}, append(slices.Clone(first.Clients), p.layout.Operator), func(string) bool { return false })
	return err
}

// placePair issues a certificate and writes it, its key and the CA certificate to the paths in places, which it returns. One
// file may hold several of them. Key files for which private returns true are readable only by their owner. The CA key is
// written next to the CA certificate, so that a runbook can issue certificates. It must remain owned by root, so its path is
// not returned.
func (p *Provider) placePair(ctx context.Context, h harness.Host, m layout.Member, names []string, places []harness.TLSFiles, private func(key string) bool) ([]string, error) {
	pair, err := p.pairFor(m, names...)
	if err != nil {
		return nil, err
	}
	issued, err := certfile.Parse(pair.CertPEM())
	if err != nil {
		return nil, err
	}
	p.site.Certificates.Issued.Store(issued.Leaf.SerialNumber.String(), h.Name())

	authority := p.site.Certificates.Authority
	files := map[string][]byte{}
	add := func(content []byte, paths ...string) {
		for _, path := range paths {
			if path != "" && !bytes.Contains(files[path], content) {
				files[path] = append(files[path], content...)
			}
		}
	}
	for _, at := range places {
		add(pair.CertPEM(), at.Cert, at.PeerCert, at.ClientCert)
		add(pair.KeyPEM(), at.Key, at.PeerKey, at.ClientKey)
	}
	for _, at := range places { // last, because a chain begins with the host's own certificate
		add(authority.CertPEM(), at.CA)
	}
	paths := slices.Sorted(maps.Keys(files))
	for _, at := range places {
		if key := site.AuthorityKey(at.CA); at.CA != "" && at != ownTLS && files[key] == nil && p.getsAuthorityKey(h) {
			add(authority.KeyPEM(), key)
		}
	}
	for path, content := range files {
		mode := fs.FileMode(0o644)
		if bytes.Contains(content, []byte("PRIVATE KEY")) && private(path) {
			mode = 0o600
		}
		if err := h.Upload(ctx, path, mode, bytes.NewReader(content)); err != nil {
			return nil, err
		}
	}
	return paths, nil
}
