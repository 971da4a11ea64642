package site

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
)

// Root is the user, and the common name, of an operator who may do everything.
const Root = "root"

// Certificates holds the cluster's CA and firedrill's client certificates. The site's Provider creates them.
type Certificates struct {
	cluster   *Cluster
	Authority *pki.Authority // nil: no host has certificates
	TLS       *tls.Config    // for firedrill's clients; nil: clients do not use TLS
	AppTLS    *tls.Config    // for the client that logs in with a password; nil: no authentication
	// Issued has the host of each certificate that the drill has issued to a system container, by its serial number.
	Issued *sync.Map
}

// CommonName returns the common name of our own certificate and of an operator's.
func (c *Certificates) CommonName() string {
	if c.cluster.Given.Auth {
		return Root
	}
	return "firedrill"
}

// OperatorFiles returns the CA certificate, and an operator's certificate and key, as PEM. All are nil if the cluster has no
// TLS.
func (c *Certificates) OperatorFiles() (ca, cert, key []byte, err error) {
	if c.TLS == nil {
		return nil, nil, nil, nil
	}
	issued, err := c.Authority.IssueClient(c.CommonName(), time.Now())
	if err != nil {
		return nil, nil, nil, err
	}
	return c.Authority.CertPEM(), issued.CertPEM(), issued.KeyPEM(), nil
}

// Issue creates and uploads a host's certificates. They are valid for the addresses at which other hosts and firedrill reach
// its etcd.
func (c *Certificates) Issue(ctx context.Context, by *pki.Authority, h harness.Host) error {
	reached, _, err := net.SplitHostPort(h.ClientAddress())
	if err != nil {
		return fmt.Errorf("issue certificates to %s: %w", h.Name(), err)
	}
	at := c.cluster.Given.TLS
	files := []pki.File{pki.NewFile(at.CA, by.CertPEM())}
	pairs := []struct{ cert, key string }{{at.Cert, at.Key}, {at.PeerCert, at.PeerKey}}
	for _, pair := range slices.Compact(pairs) {
		// On loopback a host dials its peers from 127.0.0.1, not from its own address.
		issued, err := by.Issue(h.Name(), time.Now(), h.PeerAddress(), reached, "127.0.0.1")
		if err != nil {
			return err
		}
		files = append(files, pki.NewFile(pair.cert, issued.CertPEM()), pki.NewFile(pair.key, issued.KeyPEM()))
	}
	if at.ClientCert != "" {
		issued, err := by.IssueClient(Root, time.Now())
		if err != nil {
			return err
		}
		files = append(files, pki.NewFile(at.ClientCert, issued.CertPEM()), pki.NewFile(at.ClientKey, issued.KeyPEM()))
	}
	for _, f := range files {
		if err := h.Upload(ctx, f.Path, f.Mode, bytes.NewReader(f.Data())); err != nil {
			return err
		}
	}
	return nil
}

// Verify returns an error unless a server's certificate is valid, issued by the cluster's CA, and matches name. An empty name
// matches any certificate.
func (c *Certificates) Verify(chain []*x509.Certificate, name string) error {
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: c.TLS.RootCAs, DNSName: name}) // the CA allows no intermediates
	return err
}

// WriteBundle writes a bundle with the CA's certificate and key.
func (c *Certificates) WriteBundle(w io.Writer) error {
	at := c.cluster.Given.TLS
	return pki.WriteBundle(w, []pki.File{
		pki.NewFile(inBundle(at.CA), c.Authority.CertPEM()), pki.NewFile(inBundle(at.CAKey), c.Authority.KeyPEM()),
	})
}

// inBundle converts a path on a host to the corresponding path in a bundle.
func inBundle(path string) string { return strings.TrimPrefix(path, "/") }

// readBundle reads a certificate bundle. It returns ErrNoBackup if the bundle is invalid.
func readBundle(path string) ([]pki.File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	files, err := pki.ReadBundle(f)
	if errors.Is(err, pki.ErrBundle) {
		return nil, fmt.Errorf("%w: %w", harness.ErrNoBackup, err)
	}
	return files, err
}

// authorityOf reads the CA from a bundle.
func (c *Certificates) authorityOf(bundle io.Reader) (*pki.Authority, error) {
	files, err := pki.ReadBundle(bundle)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", harness.ErrNoBackup, err)
	}
	content := map[string][]byte{}
	for _, f := range files {
		content[f.Path] = f.Data()
	}
	at := c.cluster.Given.TLS
	authority, err := pki.Load(content[inBundle(at.CA)], content[inBundle(at.CAKey)])
	if err != nil {
		return nil, fmt.Errorf("%w: the bundle's %s: %w", harness.ErrNoBackup, at.CA, err)
	}
	return authority, nil
}
