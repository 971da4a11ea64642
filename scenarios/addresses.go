package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// etcdNewAddresses: every host comes back with its disk at a new address. No etcd can listen, and no certificate fits. The
// forced member keeps the cluster's ID and its history.
func etcdNewAddresses() harness.Scenario {
	s := harness.Scenario{
		Name:    "etcd-new-addresses",
		Source:  recovery.MajorityFailure,
		Summary: "every host has a new address; new certificates, force the newest member, update its peer URL, add the others",
		Labels:  []string{"etcd", "survivor", "quorum-loss", "network"},
		Given:   harness.ClusterSpec{Members: 3, TLS: etcdTLS},
		Under:   harness.KubernetesTraffic,
		// Without an age, a backup could hold every write. The forced member would then look like a restore of it.
		Backups: harness.BackupJob{Every: time.Second, Age: time.Second / 2, Bundle: "pki.bundle.tar.gz"},
		Break:   []harness.Fault{fault.ChangeAddresses{}},
		Premises: []harness.Check{
			check.AddressesChanged{}, check.EtcdDied{Who: harness.Everyone}, check.QuorumWasLost{}, check.WritesWereAcknowledged{},
		},
		Recover: recovery.NewAddresses{},
		Sized: func(s *harness.Scenario, members int) {
			s.Promises = append(nothingLost(), check.OldAddressesUnused{}, check.CertificatesValid{})
			expendable(s, members)
			if members == 1 {
				s.Promises = alone(s.Promises)
			}
		},
		StandIns: []string{"the authority that issues certificates for the new addresses: its key, in a bundle beside the backups"},
		LeftOut: []string{
			"the link to the guide on disaster recovery, which restores a snapshot: the forced member has the old data, and a backup would lose writes",
		},
		Within: 90 * time.Second,
	}
	s.Sized(&s, s.Given.Members)
	return s
}

// addressesChanged: the disks hold every write, but the hosts that were shut down first lack the last ones.
func addressesChanged() harness.Scenario {
	return disaster("addresses-changed", []string{"survivor", "quorum-loss", "network"}, func(s *harness.Scenario, _ int) {
		s.Summary = "every host has a new address, and its old disk"
		s.Given.TLS = etcdTLS
		s.Backups.Bundle = "pki.bundle.tar.gz"
		s.Break = []harness.Fault{fault.ChangeAddresses{First: stopInTurn(s).Hosts[0]}}
		s.Premises = []harness.Check{check.AddressesChanged{}, check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{})
		s.Promises = append(s.Promises, check.OldAddressesUnused{}, check.CertificatesValid{})
	})
}

func carelessMoves() []Control {
	stale := etcdNewAddresses()
	stale.Recover = recovery.NewAddresses{Newest: "m1"}
	single := etcdNewAddresses().WithMembers(1)
	unmoved := single
	unmoved.Break = []harness.Fault{fault.KillEtcd{Who: harness.Everyone}}
	return []Control{
		{Name: "addresses-stale-member-forced", Summary: "the cluster goes on from m1, which was shut down first, and nobody compares revisions",
			Catches:  "nothing-lost",
			Scenario: withMistakes(stale, skip("verify that no host has a newer revision"))},
		{Name: "addresses-peer-url-not-updated", Summary: "the only member serves, and lists its old peer URL",
			Catches: "members-are", Says: "to its peers at",
			Scenario: withMistakes(single, skip("update the peer URL of m1"))},
		{Name: "addresses-old-url-advertised", Summary: "the only member's manifest keeps the old --initial-advertise-peer-urls",
			Catches: "old-addresses-unused",
			Scenario: withMistakes(single,
				rewrite("start etcd on m1 without the flag", "(print `initial-advertise-peer-urls=` (peer name))", ""))},
		{Name: "addresses-old-peer-certificate", Summary: "the only member serves, and its peer certificate has the old address",
			Catches: "certificates-valid", Says: "peers refuse it",
			Scenario: withMistakes(single,
				first(harness.Step{Name: "keep a certificate", On: harness.Everyone, Do: harness.Script("cp /etc/etcd/pki/peer.* /root")}),
				after("make certificates for the new addresses",
					harness.Step{Name: "put it back", On: harness.Everyone, Do: harness.Script("cp /root/peer.* /etc/etcd/pki")}))},
		{Name: "addresses-clients-not-told", Summary: "the cluster is healthy, and clients still dial the old addresses",
			Catches: "service-restored", Containers: true,
			Scenario: withMistakes(single, skip("point clients at the new addresses"))},
		{Name: "addresses-unchanged", Summary: "the host only lost its etcd, so the drill cannot show a move",
			Catches: "addresses-had-changed", Premise: true, Scenario: unmoved},
	}
}
