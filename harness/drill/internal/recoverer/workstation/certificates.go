package workstation

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// tlsFiles are the certificates and the TLS keys of a runbook's project.
type tlsFiles []userdir.TLSFile

// TLSStandIns returns the names of the project's files that a drill replaces by certificates and keys of its own.
func TLSStandIns(rb *runbook.Runbook, c *layout.Cluster) (names []string) {
	for _, name := range rb.Files.KeysWithoutCertificate() {
		if _, found := hostKeyNamed(c.Members, name); found {
			names = append(names, name)
		}
	}
	for _, f := range tlsFiles(rb.Files.TLSFiles()).replaced() {
		names = append(names, f.Name)
	}
	slices.Sort(names)
	return names
}

// replaced returns the files that the drill replaces: keys with their certificates, and CAs. Other certificates are useless
// without their keys, and are kept. So are Kubernetes certificates, because etcd's CA cannot substitute for their CAs.
func (files tlsFiles) replaced() tlsFiles {
	return slices.DeleteFunc(slices.Clone(files), func(f userdir.TLSFile) bool {
		return (!files.hasKeyOf(f.Certificate) && !f.Certificate.IsCA) || slices.Contains(kubeadmAuthorities, f.Certificate.Issuer.CommonName)
	})
}

// kubeadmAuthorities are the common names of kubeadm's CAs other than etcd's: see "PKI certificates and requirements" in the
// Kubernetes documentation.
var kubeadmAuthorities = []string{"kubernetes", "kubernetes-ca", "front-proxy-ca", "kubernetes-front-proxy-ca"}

func (files tlsFiles) hasKeyOf(cert *x509.Certificate) bool {
	return slices.ContainsFunc(files, func(f userdir.TLSFile) bool { return f.HasKey && f.Certificate.Equal(cert) })
}

var namesAuthority = lazyregexp.New(`(?i)(\b|_|root)ca(\b|_|cert)|authority`)

// isAuthority reports whether a certificate is meant to sign others. IsCA alone does not tell, because `openssl req -x509`
// sets it in a server's self-signed certificate too.
func (files tlsFiles) isAuthority(cert *x509.Certificate) bool {
	if !cert.IsCA {
		return false
	}
	if cert.KeyUsage&x509.KeyUsageCertSign != 0 || !files.hasKeyOf(cert) || namesAuthority.MatchString(cert.Subject.CommonName) {
		return true
	}
	return slices.ContainsFunc(files, func(f userdir.TLSFile) bool {
		if f.Certificate.Equal(cert) {
			return namesAuthority.MatchString(path.Base(f.Name))
		}
		return bytes.Equal(f.Certificate.RawIssuer, cert.RawSubject) && !bytes.Equal(f.Certificate.RawSubject, cert.RawSubject)
	})
}

// standIns returns the files that replace those of the project. hosts has the names and the addresses of each host.
func (files tlsFiles) standIns(authority *pki.Authority, hosts [][]string, now time.Time) (standIns []layout.File, err error) {
	issued := map[string]pemPair{} // by the user's certificate
	for _, f := range files.replaced() {
		pair, ok := issued[string(f.Certificate.Raw)]
		switch {
		case ok:
		case files.isAuthority(f.Certificate):
			pair = pemPair{authority.CertPEM(), authority.KeyPEM()}
		default:
			if pair, err = issueLike(f.Certificate, authority, hosts, now); err != nil {
				return nil, fmt.Errorf("cannot create a replacement for %s: %w", f.Name, err)
			}
		}
		issued[string(f.Certificate.Raw)] = pair
		standIn := layout.File{Path: path.Join(runbookDir, f.Name), Mode: f.Mode}
		if f.HasCertificate {
			standIn.Content = pair.cert
		}
		if f.HasKey {
			standIn.Content = slices.Concat(standIn.Content, pair.key)
		}
		standIns = append(standIns, standIn)
	}
	return standIns, nil
}

type pemPair struct{ cert, key []byte }

// issueLike issues a replacement for cert with the same names, plus the drill's names and addresses for the hosts that cert
// matches. A certificate that names no host or address is valid for all hosts. If cert has expired, so has the replacement.
func issueLike(cert *x509.Certificate, authority *pki.Authority, hosts [][]string, now time.Time) (pemPair, error) {
	names := slices.Clone(cert.DNSNames)
	for _, address := range cert.IPAddresses {
		names = append(names, address.String())
	}
	hasNames := len(names) > 0
	own := slices.DeleteFunc(slices.Clone(hosts), func(host []string) bool {
		return !slices.ContainsFunc(host, func(name string) bool {
			return cert.VerifyHostname(name) == nil || (!hasNames && name == cert.Subject.CommonName)
		})
	})
	if !hasNames {
		names = []string{"localhost", "127.0.0.1"}
		if len(own) == 0 {
			own = hosts
		}
	}
	issued, err := authority.IssueAs(cert.Subject.CommonName, now, append(names, slices.Concat(own...)...)...)
	if err != nil {
		return pemPair{}, err
	}
	pair := pemPair{issued.CertPEM(), issued.KeyPEM()}
	if now.After(cert.NotAfter) {
		pair.cert, err = authority.Expire(pair.cert, cert.NotAfter)
	}
	return pair, err
}

// makeStandIns creates the replacements for the project's TLS files, once for all machines. It must run before the fault
// changes the hosts.
func (r *runner) makeStandIns(ctx context.Context) error {
	site := r.workstation.site
	var hosts [][]string
	for _, m := range r.workstation.layout.Hosts() {
		names := m.Names()
		for _, h := range site.Hosts.WithOthers() {
			if h.Name() == m.Host {
				names = append(names, h.PeerAddress())
			}
		}
		hosts = append(hosts, names)
	}
	issued, err := tlsFiles(r.runbook.Files.TLSFiles()).standIns(site.Certificates.Authority, hosts, time.Now())
	if err != nil {
		return err
	}
	copied, err := r.copyHostKeys(ctx)
	r.standIns = slices.Concat(issued, copied)
	return err
}

// sshKeys returns the project's files that the drill's ssh key replaces.
func (r *runner) sshKeys() []string {
	return slices.DeleteFunc(r.runbook.Files.SSHKeys(), func(name string) bool {
		return slices.ContainsFunc(r.standIns, func(f layout.File) bool { return f.Path == path.Join(runbookDir, name) })
	})
}

// placeStandIns writes the replacement TLS files into a machine's copy of the project.
func (r *runner) placeStandIns(ctx context.Context, h realhost.Host) error {
	for _, f := range r.standIns {
		if err := h.Upload(ctx, f.Path, f.Mode, bytes.NewReader(f.Content)); err != nil {
			return err
		}
	}
	return nil
}
