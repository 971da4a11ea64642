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

// carelessNewClusters are mistakes in forcing a new cluster.
func carelessNewClusters() []Control {
	return []Control{
		{Name: "member-left-unstarted", Summary: "m3 is added and never started",
			Catches: "members-are", Containers: true,
			Scenario: withMistakes(kubeadmForceNewCluster(), withoutStartingM3()...)},
		{Name: "one-failure-from-the-end", Summary: "m3 is added and never started, so only two of three voting members run",
			Catches:  "survives-one-member-loss",
			Scenario: withMistakes(kubeadmForceNewCluster(), withoutStartingM3()...)},
		{Name: "learner-never-promoted", Summary: "m3 is added as a learner and never promoted",
			Catches: "members-are",
			Scenario: withMistakes(kubeadmForceNewCluster(),
				rewrite("add m3 to the members", "member add m3", "member add m3 --learner"))},
		{Name: "unwiped-m2", Summary: "m2's old data is not removed, so m2 cannot start and the procedure fails",
			Catches: "procedure-completed", Says: "(verify that m2 has joined)",
			Scenario: withMistakes(kubeadmForceNewCluster(), skip("remove the old data of m2"),
				failFast("verify that m2 has joined", crashLoop("m2")))},
		{Name: "flag-left-behind", Summary: "--force-new-cluster stays in m1's manifest, as in the document",
			Catches: "restart-keeps-members", Containers: true,
			Scenario: strictly(kubeadmForceNewClusterVerbatim())},
	}
}

// carelessLearners are mistakes in kubeadm's procedure with learners.
func carelessLearners() []Control {
	return []Control{
		{Name: "one-learner-left", Summary: "m3 rejoins as a learner and is not promoted",
			Catches:  "members-are",
			Scenario: withMistakes(kubeadmForceNewClusterLearner(), skip("promote the learner on m3"))},
		{Name: "learner-on-old-data", Summary: "m2's old data is not removed, so m2 cannot join",
			Catches: "procedure-completed", Says: "(verify that m2 has joined)",
			Scenario: withMistakes(kubeadmForceNewClusterLearner(), skip("remove the old data of m2"),
				failFast("verify that m2 has joined", crashLoop("m2")))},
		{Name: "learner-not-started", Summary: "m3 is added as a learner and never started",
			Catches:  "members-are",
			Scenario: withMistakes(kubeadmForceNewClusterLearner(), append(withoutStartingM3(), skip("promote the learner on m3"))...)},
	}
}

// carelessSurvivors are mistakes in recovering from a survivor that is behind.
func carelessSurvivors() []Control {
	wrong := kubeadmStaleSurvivor()
	sure := kubeadmStaleSurvivor()
	current := kubeadmForceNewCluster()
	wrong.Recover = recovery.KubeadmForceNewCluster{Survivor: "m2"}
	sure.Promises = append(sure.Promises, check.NothingLost{})
	current.Premises = append(current.Premises, check.SurvivorWasBehind{Host: "m1"})
	return []Control{
		{Name: "ruined-master-taken-for-the-survivor", Summary: "m2 was up to date and is chosen as the survivor, but its data is destroyed",
			Catches: "procedure-completed", Says: "(verify that etcd on m2 is OK)",
			Scenario: withMistakes(wrong, failFast("verify that etcd on m2 is OK", crashLoop("m2")))},
		{Name: "survivor-without-the-flag", Summary: "etcd on m1 is restarted without --force-new-cluster, so it waits for the other members",
			Catches: "procedure-completed", Says: "(verify that etcd on m1 is OK)",
			Scenario: withMistakes(kubeadmStaleSurvivor(), skip("add --force-new-cluster to the manifest of m1"),
				once("verify that etcd on m1 is OK"))},
		{Name: "survivor-wiped-with-the-others", Summary: "the old data is removed on every master, and m1 starts an empty cluster",
			Catches: "cut-at-survivor",
			Scenario: withDeadline(withMistakes(kubeadmStaleSurvivor(),
				after("wait until etcd has stopped on all masters", harness.Step{Name: "remove the old data everywhere", On: harness.Everyone, Do: harness.Script("rm -rf " + harness.DataDir)}),
				rewrite("add --force-new-cluster to the manifest of m1", "`force-new-cluster=true`", "`initial-cluster=m1=` (peer `m1`)")), 20*time.Second)},
		{Name: "third-master-forgotten", Summary: "m2 is added back, and the recovery stops at two members",
			Catches: "members-are",
			Scenario: withMistakes(kubeadmStaleSurvivor(), append(withoutStartingM3(),
				skip("add m3 to the members"), skip("remove the old data of m3"), skip("write the manifest of m3"))...)},
		{Name: "survivor-taken-for-current", Summary: "m1 is behind, but the scenario requires that no write is lost",
			Catches: "nothing-lost", Containers: true,
			Scenario: sure},
		{Name: "survivor-not-behind", Summary: "m1 is up to date, so the drill does not test data loss from a stale survivor",
			Catches: "survivor-was-behind", Premise: true,
			Scenario: withDeadline(current, 5*time.Second)},
	}
}

func withoutStartingM3() []mistake {
	return []mistake{
		skip("start etcd on m3"), skip("verify that m3 has joined"), skip("verify that all members are listed"),
		skip("stop etcd on m1 again"), skip("wait until etcd has stopped on m1 again"), skip("start etcd on m1 without the flag"),
		skip("verify that m1 serves again"),
	}
}
