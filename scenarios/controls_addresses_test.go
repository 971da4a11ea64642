package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

func carelessMoves() []Control {
	stale := etcdNewAddresses()
	stale.Recover = recovery.NewAddresses{Newest: "m1"}
	single := etcdNewAddresses().WithMembers(1)
	unmoved := single
	unmoved.Break = []harness.Fault{fault.KillEtcd{Who: harness.Everyone}}
	return []Control{
		{Name: "addresses-stale-member-forced", Summary: "revisions are not compared, and the cluster is rebuilt from m1, which was shut down first",
			Catches:  "nothing-lost",
			Scenario: withMistakes(stale, skip("verify that no host has a newer revision"))},
		{Name: "addresses-peer-url-not-updated", Summary: "the only member serves requests but still lists its old peer URL",
			Catches: "members-are", Says: "to its peers at",
			Scenario: withMistakes(single, skip("update the peer URL of m1"))},
		{Name: "addresses-old-url-advertised", Summary: "the only member's manifest keeps the old --initial-advertise-peer-urls",
			Catches: "old-addresses-unused",
			Scenario: withMistakes(single,
				rewrite("start etcd on m1 without the flag", "(print `initial-advertise-peer-urls=` (peer name))", ""))},
		{Name: "addresses-old-peer-certificate", Summary: "the only member serves requests, but its peer certificate has the old address",
			Catches: "certificates-valid", Says: "peers refuse it",
			Scenario: withMistakes(single,
				first(harness.Step{Name: "keep a certificate", On: harness.Everyone, Do: harness.Script("cp /etc/etcd/pki/peer.* /root")}),
				after("make certificates for the new addresses",
					harness.Step{Name: "put it back", On: harness.Everyone, Do: harness.Script("cp /root/peer.* /etc/etcd/pki")}))},
		{Name: "addresses-clients-not-told", Summary: "the cluster is healthy, but clients still connect to the old addresses",
			Catches: "service-restored", Containers: true,
			Scenario: withMistakes(single, skip("point clients at the new addresses"))},
		{Name: "addresses-unchanged", Summary: "etcd goes down but the address stays the same, so the drill does not test an address change",
			Catches: "addresses-had-changed", Premise: true, Scenario: unmoved},
	}
}
