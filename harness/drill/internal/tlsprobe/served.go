package tlsprobe

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// ServedCertificates returns one certificate of each member, as soon as its etcd listens. It prefers the peer port, because an
// etcd that starts without a quorum does not complete handshakes on its client port.
func ServedCertificates(ctx context.Context, s *site.Site, hosts []harness.Host) []harness.Certificate {
	return crew.Map(hosts, func(h harness.Host) (seen harness.Certificate) {
		port, client := s.Hosts.URLs(h.Name())
		if config, known := site.ConfigOn(ctx, h); !strings.HasPrefix(port, "https:") || (known && config.Get("peer-cert-file") == "") {
			port = client
		}
		_ = wait.Until(ctx, wait.Often, "etcd listens", func(ctx context.Context) (bool, string) {
			seen, _ = handshake(ctx, h, port)
			return seen.Error == "", seen.Error
		})
		return seen
	})
}

// NeededCertificates returns the certificates that the members serve, and those of the clients on their hosts.
func NeededCertificates(ctx context.Context, s *site.Site, hosts []harness.Host) []harness.Certificate {
	return slices.Concat(crew.Map(hosts, func(h harness.Host) (all []harness.Certificate) {
		_, files := s.CertificateFiles(h.Name())
		for _, path := range files {
			all = append(all, readCertificate(ctx, h, path))
		}
		peer, client := s.Hosts.URLs(h.Name())
		config, known := site.ConfigOn(ctx, h)
		if !known { // the settings determine which names a certificate needs
			return append(all, harness.Certificate{Host: h.Name(), Place: client, Error: "the settings of etcd are not known"})
		}
		if strings.HasPrefix(peer, "https:") {
			seen, chain := handshake(ctx, h, peer)
			if seen.Error == "" && config.Get("peer-cert-file") != "" { // with peer-auto-tls, peers verify nothing
				u, _ := url.Parse(peer) // handshake has already parsed this URL
				if err := chain[0].VerifyHostname(u.Hostname()); err != nil {
					seen.Problem = "peers refuse it: " + err.Error()
				}
			}
			all = append(all, seen)
		}
		seen, chain := handshake(ctx, h, client) // last, because without a quorum it blocks until the deadline
		if seen.Error == "" {
			seen.Problem = refusal(s.Certificates, chain, client, config.Get("listen-client-urls"))
		}
		return append(all, seen)
	})...)
}

// refusal returns why clients reject a member's certificates, or "" if they accept them. It checks the advertised URL. It also
// checks 127.0.0.1 if etcd explicitly listens there, because kubeadm's API server uses that address.
func refusal(c *site.Certificates, chain []*x509.Certificate, advertised, listening string) string {
	u, _ := url.Parse(advertised) // handshake has already parsed this URL
	err := c.Verify(chain, u.Hostname())
	if err == nil && strings.Contains(listening, "https://127.0.0.1:") {
		err = c.Verify(chain, "127.0.0.1")
	}
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Sprintf("it is from a new authority, %q, but the cluster's clients trust only the old CA", chain[0].Issuer.CommonName)
	case err != nil:
		return "clients refuse it: " + err.Error()
	}
	return ""
}

// handshake returns the certificates that the port at a URL serves on its host, whether or not they are valid.
func handshake(ctx context.Context, h harness.Host, port string) (seen harness.Certificate, chain []*x509.Certificate) {
	seen = harness.Certificate{Host: h.Name(), Place: port}
	chain, err := servedAt(ctx, h, port)
	if len(chain) == 0 {
		seen.Error = err.Error()
		return seen, nil
	}
	seen.Left = time.Until(chain[0].NotAfter)
	return seen, chain
}

// servedAt returns the certificate chain that is served at a URL. It may also return an error, because etcd sends its
// certificate before it requires the client's.
func servedAt(ctx context.Context, from harness.Host, port string) (chain []*x509.Certificate, err error) {
	u, err := url.Parse(port)
	if err != nil {
		return nil, err
	}
	conn, err := from.Dial(ctx, u.Host)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	// Closing a host's connection does not end a read, so HandshakeContext would not return.
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })()
	config := &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
		chain = s.PeerCertificates
		return nil
	}}
	err = tls.Client(conn, config).Handshake()
	return chain, err
}

func readCertificate(ctx context.Context, h harness.Host, path string) harness.Certificate {
	seen := harness.Certificate{Host: h.Name(), Place: path}
	var file site.SmallFile
	if err := h.Download(ctx, path, &file); errors.Is(err, fs.ErrNotExist) {
		seen.Problem = "the file no longer exists"
	} else if err != nil {
		seen.Error = err.Error()
	} else if cert, err := pki.Leaf(file.Bytes()); err != nil {
		seen.Problem = err.Error()
	} else {
		seen.Left = time.Until(cert.NotAfter)
	}
	return seen
}
