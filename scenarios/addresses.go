package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// etcdNewAddresses restarts every host with its disk at a new address, so the listen URLs and certificates are invalid. The
// recovery keeps the cluster ID and the history.
func etcdNewAddresses() harness.Scenario {
	s := harness.Scenario{
		Name:    "etcd-new-addresses",
		Source:  recovery.MajorityFailure,
		Summary: "every host has a new address; reissue certificates, force a new cluster from the most up-to-date member, add the others",
		Labels:  []string{"etcd", "survivor", "quorum-loss", "network"},
		Given:   harness.ClusterSpec{Members: 3, TLS: etcdTLS},
		Under:   harness.KubernetesTraffic,
		// Without a minimum age, a backup could contain every write, and forcing a new cluster would look like a restore.
		Backups: harness.BackupJob{Every: time.Second, Age: time.Second / 2, Bundle: "pki.bundle.tar.gz"},
		Break:   []harness.Fault{fault.ChangeAddresses{}},
		Premises: []harness.Check{
			check.AddressesChanged{}, check.EtcdDied{Who: harness.Everyone}, check.QuorumWasLost{}, check.WritesWereAcknowledged{},
		},
		Recover: recovery.NewAddresses{},
		Sized: func(s *harness.Scenario, members int) {
			s.Promises = append(nothingLost(), check.OldAddressesUnused{}, check.CertificatesValid{})
			adjustForSmallCluster(s, members)
			if members == 1 {
				s.Promises = alone(s.Promises)
			}
		},
		StandIns: []string{"the CA that issues certificates for the new addresses: replaced by a CA key bundle stored with the backups"},
		LeftOut: []string{
			"the snapshot restore in the linked disaster recovery guide: the disks are intact, and restoring a backup would lose writes",
		},
		Within: 90 * time.Second,
	}
	s.Sized(&s, s.Given.Members)
	return s
}

// addressesChanged moves every host to a new address. Every write is still on some disk, but the hosts that were shut down
// first are missing the latest writes.
func addressesChanged() harness.Scenario {
	return disaster("addresses-changed", []string{"survivor", "quorum-loss", "network"}, func(s *harness.Scenario, _ int) {
		s.Summary = "every host has a new address but keeps its disk"
		s.Given.TLS = etcdTLS
		s.Backups.Bundle = "pki.bundle.tar.gz"
		s.Break = []harness.Fault{fault.ChangeAddresses{First: stopInTurn(s).Hosts[0]}}
		s.Premises = []harness.Check{check.AddressesChanged{}, check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{})
		s.Promises = append(s.Promises, check.OldAddressesUnused{}, check.CertificatesValid{})
	})
}
