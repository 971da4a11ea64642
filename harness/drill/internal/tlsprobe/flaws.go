package tlsprobe

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// certificateRole describes a certificate file, and how the certificate is used.
type certificateRole struct {
	use                  harness.CertificateUse
	cert, key, authority string // paths
	servedAt             string // the URL at which it is served; "": none
	presented            bool   // it is presented to a server as a client certificate
}

// FlawedCertificates reads the certificates of the members and of the clients on their hosts, and returns those that are
// unusable for their purpose. It inspects the files, because a failed handshake does not tell the client the reason.
func FlawedCertificates(ctx context.Context, s *site.Site, hosts []harness.Host) []harness.FlawedCertificate {
	if s.Certificates.TLS == nil {
		return nil
	}
	return slices.Concat(crew.Map(hosts, func(h harness.Host) (flawed []harness.FlawedCertificate) {
		read := func(path string) ([]byte, bool) {
			var file site.SmallFile
			ok := path != "" && h.Download(ctx, path, &file) == nil
			return file.Bytes(), ok
		}
		for _, job := range certificateRoles(ctx, s, h) {
			if flaw, other := job.flaw(read); flaw != "" {
				flawed = append(flawed, harness.FlawedCertificate{Host: h.Name(), Path: job.cert, Use: job.use, Flaw: flaw, Other: other})
			}
		}
		return flawed
	})...)
}

// certificateRoles returns the certificates that a host's etcd and its clients use. etcd also uses its peer certificate as a
// client certificate, unless peer-client-cert-file is set (TLSInfo in client/pkg/transport).
func certificateRoles(ctx context.Context, s *site.Site, h harness.Host) []certificateRole {
	config, _ := site.ConfigOn(ctx, h)
	peerURL, clientURL := s.Hosts.URLs(h.Name())
	trusted := config.Get("trusted-ca-file")
	jobs := []certificateRole{
		{use: harness.ServerCertificate, cert: config.Get("cert-file"), key: config.Get("key-file"), servedAt: clientURL},
		{
			use: harness.PeerCertificate, cert: config.Get("peer-cert-file"), key: config.Get("peer-key-file"),
			authority: config.Get("peer-trusted-ca-file"), servedAt: peerURL, presented: config.Get("peer-client-cert-file") == "",
		},
	}
	for _, c := range s.Provider.Member(h.Name()).Clients {
		jobs = append(jobs, certificateRole{use: harness.ClientCertificate, cert: c.ClientCert, key: c.ClientKey,
			authority: cmp.Or(trusted, c.CA), presented: true})
	}
	return jobs
}

// flaw returns the certificate's first flaw, and the host name or file involved. An inaccessible file is not a flaw, because a
// Pod may see it under another path.
func (job certificateRole) flaw(read func(path string) ([]byte, bool)) (flaw harness.CertificateFlaw, other string) {
	file, ok := read(job.cert)
	if !ok {
		return "", ""
	}
	cert, err := pki.Leaf(file)
	if err != nil {
		return harness.FlawUnreadable, ""
	}
	if key, ok := read(job.key); ok {
		if _, err := tls.X509KeyPair(file, key); err != nil {
			return harness.FlawOtherKey, job.key
		}
	}
	switch {
	case time.Now().After(cert.NotAfter):
		return harness.FlawExpired, ""
	case job.presented && !allows(cert, x509.ExtKeyUsageClientAuth):
		return harness.FlawNoClientAuth, ""
	case job.servedAt != "" && !allows(cert, x509.ExtKeyUsageServerAuth):
		return harness.FlawNoServerAuth, ""
	}
	if u, err := url.Parse(job.servedAt); err == nil && u.Scheme == "https" && cert.VerifyHostname(u.Hostname()) != nil {
		return harness.FlawName, u.Hostname()
	}
	if authority, ok := read(job.authority); ok {
		options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
		options.Roots.AppendCertsFromPEM(authority)
		options.Intermediates.AppendCertsFromPEM(file)
		if _, err := cert.Verify(options); errors.As(err, new(x509.UnknownAuthorityError)) {
			return harness.FlawAuthority, job.authority
		}
	}
	return "", ""
}

// allows reports whether a certificate may be used in this way. One without extended key usages allows all (RFC 5280, 4.2.1.12).
func allows(cert *x509.Certificate, usage x509.ExtKeyUsage) bool {
	return len(cert.ExtKeyUsage) == 0 || slices.Contains(cert.ExtKeyUsage, usage) || slices.Contains(cert.ExtKeyUsage, x509.ExtKeyUsageAny)
}
