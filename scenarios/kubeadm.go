package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// kubeadmForceNewCluster destroys etcd's data on all masters except m1. The recovery restarts m1 with --force-new-cluster and adds
// the other members back.
//
// The flag discards entries beyond m1's persisted commit index, and writes that m1 never received are lost. The checks therefore
// require m1's state, not zero loss. Reuse of the lost revisions is reported as a hazard.
func kubeadmForceNewCluster() harness.Scenario {
	return harness.Scenario{
		Name:     "kubeadm-force-new-cluster",
		Source:   harness.Source{Document: "Recovering from a major etcd failure", Section: "all steps"},
		Summary:  "quorum permanently lost; rebuild from the only survivor with --force-new-cluster, then remove the flag",
		Labels:   []string{"kubeadm", "survivor", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3, TLS: kubeadmTLS},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.RuinData{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.KubeadmForceNewCluster{Survivor: "m1"},
		Promises: recoveryChecks(everyone, sameClusterID, check.CutAtSurvivor{Host: "m1"}),
		Hazards:  historyHazards(),
		StandIns: []string{
			"the document's etcdctl v2 flags (--ca-file, --cert-file, --key-file): replaced by the v3 flags",
			"docker container ls, docker logs and docker exec on m1: replaced by etcdctl endpoint health and a shell on the host",
			"the kubelet: replaced by firedrill's host agent, which runs etcd from the same manifest",
		},
		LeftOut: []string{"step 1, choosing the master to rebuild from: the scenario specifies the master"},
		Within:  60 * time.Second,
	}
}

// kubeadmForceNewClusterVerbatim follows the document exactly: the flag stays in m1's manifest, so a later restart of m1 removes
// m2 and m3. The hazard restart-keeps-members tests this after all other observations.
func kubeadmForceNewClusterVerbatim() harness.Scenario {
	s := kubeadmForceNewCluster()
	s.VariantOf = s.Name
	s.Verbatim = true
	s.Name = "kubeadm-force-new-cluster-verbatim"
	s.Summary = "like kubeadm-force-new-cluster, exactly as documented: the flag stays in the manifest"
	s.Recover = recovery.KubeadmForceNewCluster{Survivor: "m1", Verbatim: true}
	s.Promises = without(s.Promises, check.RestartKeepsMembers{})
	s.Hazards = append([]harness.Check{check.RestartKeepsMembers{Host: "m1"}}, s.Hazards...)
	return s
}

// kubeadmForceNewClusterLearner improves on the document by adding learners. Adding m2 as a voter makes the single-member cluster
// unavailable until m2 has joined.
func kubeadmForceNewClusterLearner() harness.Scenario {
	s := kubeadmForceNewCluster()
	s.VariantOf = s.Name
	s.Name = "kubeadm-force-new-cluster-learner"
	s.Summary = "like kubeadm-force-new-cluster, but the other members rejoin as learners and are promoted"
	s.Recover = recovery.KubeadmForceNewCluster{Survivor: "m1", Learners: true}
	return s
}

// kubeadmStaleSurvivor freezes the leader, m1. The other members elect a new leader and acknowledge more writes before their data
// is destroyed. Then m1 resumes with stale data, and the cluster is rebuilt from it as documented.
//
// Writes that m1 never received are reported as lost. All data on m1 must survive.
func kubeadmStaleSurvivor() harness.Scenario {
	s := kubeadmForceNewCluster()
	s.VariantOf = s.Name
	s.Name = "kubeadm-stale-survivor"
	s.Summary = "like kubeadm-force-new-cluster, but the survivor hung and fell behind: acknowledged writes are lost"
	s.Break = []harness.Fault{fault.LeaveBehind{Host: "m1", Revisions: 50, Then: fault.RuinData{Who: harness.AllBut("m1")}}}
	s.Premises = append(s.Premises, check.SurvivorWasBehind{Host: "m1"})
	return s
}

// kubeadmTLS is where kubeadm keeps etcd's certificates on a master.
var kubeadmTLS = harness.TLSFiles{
	CA:   "/etc/kubernetes/pki/etcd/ca.crt",
	Cert: "/etc/kubernetes/pki/etcd/server.crt", Key: "/etc/kubernetes/pki/etcd/server.key",
	PeerCert: "/etc/kubernetes/pki/etcd/peer.crt", PeerKey: "/etc/kubernetes/pki/etcd/peer.key",
}
