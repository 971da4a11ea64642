package drill

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/tlsprobe"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// aboutCertificates reports whether certificates expire in the scenario. Such a scenario can run on any cluster with TLS.
func aboutCertificates(s harness.Scenario) bool {
	return hasCheck(s.Premises, check.CertificatesExpired{})
}

// checkExpiry returns an error if certificate expiry cannot be simulated with --cluster, because the hosts have no TLS or the
// backup job has its own copies of the certificates.
func (p *plan) checkExpiry() error {
	if !aboutCertificates(p.scenario) {
		return nil
	}

	if job := p.layout.Job; job != nil && job.InKubernetes != nil && len(job.Secrets) > 0 {
		err := fmt.Errorf("the certificates in backup-job.secrets of %s would not expire, so the job would work here and fail in your cluster", p.layout.Name)
		return hint.Add(err, "run this disaster on a copy of the cluster without backup-job, and let your runbook renew these Secrets too")
	}

	for _, m := range p.layout.Members {
		if !strings.HasPrefix(m.ClientURL, "https:") {
			err := fmt.Errorf("it needs TLS, but in %s the clients of %s use %s", p.layout.Name, m.Hostname, m.ClientURL)
			return hint.Add(err, "choose another disaster, or pass --cluster systemd or --cluster kubeadm, which enable TLS for this disaster")
		}
	}
	return nil
}

// How long etcd may take to listen after the fault, and to complete a handshake after the recovery.
const (
	listenTimeout    = 20 * time.Second
	handshakeTimeout = 5 * time.Second
)

// recordExpiredCertificates records the certificates that the members serve after the fault, if a check needs them.
func (d *drill) recordExpiredCertificates(ctx context.Context) {
	if aboutCertificates(d.scenario) {
		ctx, cancel := context.WithTimeout(ctx, d.site.Limit(listenTimeout))
		defer cancel()
		d.recorder.SetCertificatesStruck(tlsprobe.ServedCertificates(ctx, d.site, d.struckHosts()))
	}
}

// collectCertificates records the flawed certificates of the recovered cluster, and all of them if a check needs that.
func (d *drill) collectCertificates(ctx context.Context, hosts []harness.Host) {
	d.recorder.SetFlawedCertificates(tlsprobe.FlawedCertificates(ctx, d.site, hosts))
	if d.runsCheck(check.CertificatesValid{}) {
		ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
		defer cancel()
		d.recorder.SetCertificatesAfter(tlsprobe.NeededCertificates(ctx, d.site, hosts))
	}
}
