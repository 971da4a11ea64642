package debianhosts

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/certfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// getsAuthorityKey reports whether the drill gives a machine the CA's key. After the loss of every host, a key that is left on
// another machine would hide that the backups have no certificates.
func (p *Provider) getsAuthorityKey(h harness.Host) bool {
	return !p.layout.OnlyBackupsSurvive() || slices.Contains(p.layout.Lost, h.Name())
}

// recordWhatSurvivesTotalLoss records what a recovery gets besides the backups, although every host is lost.
func (p *Provider) recordWhatSurvivesTotalLoss() {
	recorder := p.site.Recorder
	first := p.layout.Members[0]
	switch {
	case p.layout.OnlyBackupsSurvive():
		recorder.AddAssumption("new machines get your software, your backup job and access to its storage")
		if p.site.Certificates.Authority != nil {
			recorder.AddAssumption("a client certificate on the workstation, and in %s on new machines", path.Dir(ownTLS.ClientKey))
		}
	case p.layout.TotalLoss:
		recorder.AddAssumption("settings and certificates that come from no backup (pass --replacement empty)")
	case len(p.layout.Members) == 1 && p.layout.ComesBackEmpty(first.Host) && p.site.Certificates.Authority != nil:
		recorder.AddAssumption("a client certificate and the CA's key outlive the only host (pass --victim all)")
	}
}

// recordUseOfAuthorityKey records that a recovery has issued certificates after the loss of every host. The drill puts the CA's key
// on the members, where the job may have saved it, but only kubeadm is known to keep it there.
func (p *Provider) recordUseOfAuthorityKey(ctx context.Context, hosts []harness.Host) {
	if !p.layout.OnlyBackupsSurvive() || strings.HasPrefix(p.layout.Members[0].TLS.CA, layout.CertificatesDir+"/") {
		return
	}
	for _, h := range hosts {
		cert := p.trustedCertificateOn(ctx, h)
		if cert == nil {
			continue
		}
		if _, isOld := p.site.Certificates.Issued.Load(cert.SerialNumber.String()); !isOld {
			p.site.Recorder.AddAssumption("the CA's key is in your backups or with your runbook")
		}
	}
}

// trustedCertificateOn returns the certificate at the path of a host's etcd, or nil if it has none from the cluster's CA.
func (p *Provider) trustedCertificateOn(ctx context.Context, h harness.Host) *x509.Certificate {
	var file site.SmallFile
	paths := p.layoutOf(h.Name()).TLS
	if p.site.Certificates.Authority == nil || h.Download(ctx, cmp.Or(paths.Cert, paths.PeerCert), &file) != nil {
		return nil
	}
	parsed, err := certfile.Parse(file.Bytes())
	if err != nil {
		return nil
	}
	authority, err := certfile.Parse(p.site.Certificates.Authority.CertPEM())
	if err != nil || parsed.Leaf.CheckSignatureFrom(authority.Leaf) != nil {
		return nil
	}
	return parsed.Leaf
}

// returnDecryptionFiles puts back the files that were withheld from the recovery, because the drill needs them to read the job's
// next backup.
func (p *Provider) returnDecryptionFiles(ctx context.Context, hosts []harness.Host) {
	if !p.layout.OnlyBackupsSurvive() {
		return
	}
	for _, h := range hosts {
		for _, f := range p.layout.DecryptionFiles(p.layoutOf(h.Name())) {
			if _, err := output(ctx, h, "test", "!", "-e", f.Path); err != nil {
				continue // the recovery has installed it, or the host is off
			}
			_ = h.Upload(ctx, f.Path, f.Mode, bytes.NewReader(f.Content)) // backup-job-works reports a backup that cannot be read
			p.site.Recorder.AddAssumption("someone installs %s again after the recovery", f.Path)
		}
	}
}
