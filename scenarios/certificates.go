package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// certificatesExpired damages no data, so a recovery must not lose writes or create a new cluster. With --cluster, the hosts use
// their own certificate paths.
func certificatesExpired() harness.Scenario {
	s := disaster("certificates-expired", []string{"certificates"}, func(s *harness.Scenario, members int) {
		strikeAll(s)
		s.Promises = append(nothingLost(), check.CertificatesValid{})
		adjustForSmallCluster(s, members)
		if members == 1 {
			s.Promises = alone(s.Promises)
		}
	})
	s.Summary = "the certificates have expired on every host, and etcd has restarted"
	s.Given.TLS = kubeadmTLS
	s.Backups.Bundle = "pki.bundle.tar.gz"
	s.Given.TLS.CAKey = "/etc/kubernetes/pki/etcd/ca.key"
	s.Given.TLS.ClientCert = healthcheckClient + ".crt"
	s.Given.TLS.ClientKey = healthcheckClient + ".key"
	s.Break = []harness.Fault{fault.ExpireCertificates{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.CertificatesExpired{}, check.WritesWereAcknowledged{}}
	s.Hazards = []harness.Check{check.LeaseTermsKept{}}
	return s
}

// healthcheckClient is the path of kubeadm's certificate for etcdctl, and of its key, without the extension.
const healthcheckClient = "/etc/kubernetes/pki/etcd/healthcheck-client"

// kubeadmCertificatesExpired combines certificatesExpired with kubeadm's recovery.
func kubeadmCertificatesExpired() harness.Scenario {
	s := certificatesExpired()
	s.Name = "kubeadm-certificates-expired"
	s.Source = recovery.KubeadmCertificates("manual certificate renewal")
	s.Summary = "the certificates of all members have expired; renew them on every node, and restart the static Pods"
	s.Labels = []string{"kubeadm", "certificates"}
	s.Recover = recovery.KubeadmRenew{}
	s.NeedsRecovery = false
	s.Within = 60 * time.Second
	s.Backups.Age = 0 // nothing is restored
	s.StandIns = []string{
		"waiting a year for expiry: replaced by issuing certificates that have already expired",
		"kubeadm certs renew, which copies the names from the old certificates: replaced by firedrill host certify, which uses the host's names",
		"waiting 20 s for the kubelet to notice a manifest change: replaced by waiting until etcd has stopped",
	}
	s.LeftOut = []string{
		"renewing the Kubernetes components' certificates and copying admin.conf: only etcd's certificates expire in this drill",
		"renewal through the certificates API or an external CA: these are alternative methods",
	}
	return s
}
