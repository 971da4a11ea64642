package debianhosts

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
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
	"github.com/etcd-firedrill/firedrill/harness/text/words"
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
	ours, err := pairFor(first, c.Authority, first.CommonName("firedrill"), "firedrill")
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

// pairFor issues a certificate for these names, and for those that a member demands of peers and clients.
func pairFor(m layout.Member, by *pki.Authority, commonName string, names ...string) (pki.Pair, error) {
	config := etcdconfig.Of(m.Flags)
	first := func(flag string) string { return cmp.Or(config.List(flag)...) }
	all := append(slices.Clone(names), "localhost", "127.0.0.1", "::1", first("peer-cert-allowed-hostname"), first("client-cert-allowed-hostname"))
	return by.IssueAs(commonName, time.Now(), slices.DeleteFunc(all, func(name string) bool { return name == "" })...)
}

// issueLike issues a certificate that etcd treats as it treats the user's.
func (p *Provider) issueLike(like layout.Certificate, h harness.Host, m layout.Member, names []string) (pair pki.Pair, err error) {
	by := p.site.Certificates.Authority
	if like.Refused {
		if by, err = pki.New("a CA that etcd does not trust", time.Now()); err != nil {
			return pair, err
		}
	}
	if pair, err = pairFor(m, by, like.CommonName, names...); err != nil {
		return pair, err
	}
	issued, err := certfile.Parse(pair.CertPEM())
	if err != nil {
		return pair, err
	}
	p.site.Certificates.Issued.Store(issued.Leaf.SerialNumber.String(), h.Name())
	return pair, nil
}

// withApplications returns places, and the paths of the certificates of a host's applications.
func withApplications(m layout.Member, places ...harness.TLSFiles) []harness.TLSFiles {
	places = slices.Concat(m.Clients, places)
	for _, c := range m.Certificates {
		places = append(places, c.Files())
	}
	return places
}

// Certify installs certificates at every path that the host's etcd and the runbooks expect. On a replacement host it also
// starts the services.
func (p *Provider) Certify(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	places := withApplications(m, m.TLS, p.layout.Operator)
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
	if err := p.giveKeysToUsers(ctx, h); err != nil {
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
	paths, err := p.placePair(ctx, h, p.layout.Members[0], namesOf(m, h), withApplications(m, p.layout.Operator), isPrivate)
	if err != nil {
		return err
	}
	if err := p.giveKeysToUsers(ctx, h); err != nil {
		return err
	}
	return p.supplyAtBoot(ctx, h, paths)
}

// giveKeysToUsers lets Patroni and the backup job read their keys. etcd's user keeps its access through the file's group.
func (p *Provider) giveKeysToUsers(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	for _, c := range m.Certificates {
		users := p.keyUsers(m, c)
		if len(users) == 0 {
			continue
		}
		script := "chmod a+r " + words.Quote(c.Key)
		if len(users) == 1 {
			script = fmt.Sprintf("chmod g+r %[1]s && chown -- %[2]s %[1]s", words.Quote(c.Key), words.Quote(users[0]))
		}
		if _, err := h.Run(ctx, script); err != nil { // the exit code does not matter: a missing user reads nothing
			return err
		}
	}
	return nil
}

// keyUsers returns the users who need a private key, besides root and etcd's. The ssh user is left out even if it runs the
// backup job, because a key is private if that user cannot read it.
func (p *Provider) keyUsers(m layout.Member, c layout.Certificate) []string {
	users := m.PatroniReaders(c.Key) // Patroni may read its key through a group
	if c.Owner != "" && len(users) == 0 {
		return []string{c.Owner}
	}
	if m.Job != nil && c.Private && c.Owner == "" {
		others := []string{"root", m.User, cmp.Or(m.Login.User, p.layout.SSHUser)}
		users = append(users, slices.DeleteFunc(slices.Clone(m.Job.Users), func(user string) bool { return slices.Contains(others, user) })...)
	}
	return slices.Compact(slices.Sorted(slices.Values(users)))
}

func (p *Provider) issueToWorkstation(ctx context.Context, h harness.Host) error {
	first := p.layout.Members[0]
	_, err := p.placePair(ctx, h, first, []string{h.Name()}, append(slices.Clone(first.Clients), p.layout.Operator), func(string) bool { return false })
	return err
}

// placePair issues a certificate and writes it, its key and the CA certificate to the paths in places, which it returns. One
// file may hold several of them. An application of the host gets its own certificate. Its key is readable only by its owner
// if its users are known. For any other key, private decides that.
//
// The CA key is written next to the CA certificate, so that a runbook can issue certificates. It must remain owned by root, so
// its path is not returned.
func (p *Provider) placePair(ctx context.Context, h harness.Host, m layout.Member, names []string, places []harness.TLSFiles, private func(key string) bool) ([]string, error) {
	ofHost, err := p.issueLike(layout.Certificate{CommonName: m.CommonName(names[0])}, h, m, names)
	if err != nil {
		return nil, err
	}
	ofApplications := map[string]pki.Pair{} // by the path of the key
	hasKnownUsers := map[string]bool{}
	own := p.layoutOf(h.Name())
	for _, c := range own.Certificates {
		hasKnownUsers[c.Key] = c.Private || c.Owner != "" || len(own.PatroniReaders(c.Key)) > 0
		if ofApplications[c.Key], err = p.issueLike(c, h, m, names); err != nil {
			return nil, err
		}
	}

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
		for _, to := range []struct{ cert, key string }{{at.Cert, at.Key}, {at.PeerCert, at.PeerKey}, {at.ClientCert, at.ClientKey}} {
			pair, found := ofApplications[to.key]
			if !found {
				pair = ofHost
			}
			add(pair.CertPEM(), to.cert)
			add(pair.KeyPEM(), to.key)
		}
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
		isPrivate, isApplications := hasKnownUsers[path]
		if !isApplications {
			isPrivate = private(path)
		}
		if isPrivate && bytes.Contains(content, []byte("PRIVATE KEY")) {
			mode = 0o600
		}
		if err := h.Upload(ctx, path, mode, bytes.NewReader(content)); err != nil {
			return nil, err
		}
	}
	return paths, nil
}
