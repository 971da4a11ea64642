package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// kubeadmForceNewCluster: etcd on all masters but m1 is ruined. The survivor m1
// is restarted with --force-new-cluster and grown back.
//
// The flag discards what m1 holds beyond its persisted commit index, and what m1
// never received is lost with the others: the procedure promises m1's state, not
// zero loss. Revisions that were lost are handed out again, so that is a hazard
// here and no promise.
func kubeadmForceNewCluster() harness.Scenario {
	return harness.Scenario{
		Name:     "kubeadm-force-new-cluster",
		Source:   harness.Source{Document: "kubeadm-force-new-cluster.md", Section: "Recovering from a major etcd failure"},
		Summary:  "quorum lost for good; rebuild from the one survivor, then take the flag out again",
		Labels:   []string{"kubeadm", "survivor", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3, TLS: kubeadmTLS},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.RuinData{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.KubeadmForceNewCluster{Survivor: "m1"},
		Promises: recovered(everyone, true, check.CutAtSurvivor{Host: "m1"}),
		Hazards:  historyHazards(),
		StandIns: []string{
			"the page's v2 flags of etcdctl (--ca-file, --cert-file, --key-file): the v3 ones",
			"docker container ls, docker logs and docker exec on m1: etcdctl endpoint health, and a shell on the host",
			"moving manifests past a kubelet: the agent on each host, which runs etcd from that very file",
		},
		LeftOut: []string{"step 1, choosing the progenitor: the scenario says which master it is"},
		Within:  60 * time.Second,
	}
}

// kubeadmForceNewClusterVerbatim ends where the document ends: the flag stays in
// m1's manifest, and a later restart of m1 throws m2 and m3 out. That is the
// hazard restart-keeps-members, measured by restarting m1 after everything else
// was looked at.
func kubeadmForceNewClusterVerbatim() harness.Scenario {
	s := kubeadmForceNewCluster()
	s.VariantOf = s.Name
	s.Name = "kubeadm-force-new-cluster-verbatim"
	s.Summary = "as kubeadm-force-new-cluster, exactly as documented: the flag is left behind"
	s.Recover = recovery.KubeadmForceNewCluster{Survivor: "m1", Verbatim: true}
	s.Promises = without(s.Promises, check.RestartKeepsMembers{})
	s.Hazards = append([]harness.Check{check.RestartKeepsMembers{Host: "m1"}}, s.Hazards...)
	return s
}

// kubeadmForceNewClusterLearner is our improvement of the document: adding m2 as
// a voter stops the cluster of one until m2 has come, adding a learner does not.
func kubeadmForceNewClusterLearner() harness.Scenario {
	s := kubeadmForceNewCluster()
	s.VariantOf = s.Name
	s.Name = "kubeadm-force-new-cluster-learner"
	s.Summary = "as kubeadm-force-new-cluster, improved: the others come back as learners and are promoted"
	s.Recover = recovery.KubeadmForceNewCluster{Survivor: "m1", Learners: true}
	return s
}

// kubeadmStaleSurvivor: etcd on m1, which leads, hangs. The others elect another
// leader and go on acknowledging writes until etcd on all of them is ruined; then
// m1 answers again, and is behind. It is all that is left, so it is recovered from
// as documented.
//
// What it never received was acknowledged by the others alone and is lost with
// them: the loss is shown, and what m1 holds must be there.
func kubeadmStaleSurvivor() harness.Scenario {
	s := kubeadmForceNewCluster()
	s.VariantOf = s.Name
	s.Name = "kubeadm-stale-survivor"
	s.Summary = "as kubeadm-force-new-cluster, but the survivor had hung and is behind: acknowledged writes are lost"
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
		{Name: "one-failure-from-the-end", Summary: "m3 is added and never started: two of three voters are there",
			Catches:  "survives-one-member-loss",
			Scenario: withMistakes(kubeadmForceNewCluster(), withoutStartingM3()...)},
		{Name: "learner-never-promoted", Summary: "m3 is added as a learner and stays one",
			Catches: "members-are",
			Scenario: withMistakes(kubeadmForceNewCluster(),
				rewrite("add m3 to the members", "member add m3", "member add m3 --learner"))},
		{Name: "unwiped-m2", Summary: "the old data of m2 is left in place, so it cannot start and the procedure cannot go on",
			Catches: "procedure-completed", Says: "(verify that m2 has joined)",
			Scenario: withMistakes(kubeadmForceNewCluster(), skip("remove the old data of m2"),
				inVain("verify that m2 has joined", crashLoop("m2")))},
		{Name: "flag-left-behind", Summary: "the manifest of m1 keeps --force-new-cluster, as the document leaves it",
			Catches: "restart-keeps-members", Containers: true,
			Scenario: strictly(kubeadmForceNewClusterVerbatim())},
	}
}

// carelessLearners are mistakes in kubeadm's procedure with learners.
func carelessLearners() []Control {
	return []Control{
		{Name: "one-learner-left", Summary: "m3 comes back as a learner and is not promoted",
			Catches:  "members-are",
			Scenario: withMistakes(kubeadmForceNewClusterLearner(), skip("promote the learner on m3"))},
		{Name: "learner-on-old-data", Summary: "the old data of m2 is left in place, so it cannot join",
			Catches: "procedure-completed", Says: "(verify that m2 has joined)",
			Scenario: withMistakes(kubeadmForceNewClusterLearner(), skip("remove the old data of m2"),
				inVain("verify that m2 has joined", crashLoop("m2")))},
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
		{Name: "ruined-master-taken-for-the-survivor", Summary: "m2, which was not behind, is chosen as the survivor, and its data is ruined",
			Catches: "procedure-completed", Says: "(verify that etcd on m2 is OK)",
			Scenario: withMistakes(wrong, inVain("verify that etcd on m2 is OK", crashLoop("m2")))},
		{Name: "survivor-without-the-flag", Summary: "etcd on m1 is started again and --force-new-cluster is forgotten: it waits for the others",
			Catches: "procedure-completed", Says: "(verify that etcd on m1 is OK)",
			Scenario: withMistakes(kubeadmStaleSurvivor(), skip("add --force-new-cluster to the manifest of m1"),
				once("verify that etcd on m1 is OK"))},
		{Name: "survivor-wiped-with-the-others", Summary: "the old data is removed on every master, and m1 begins an empty cluster",
			Catches: "cut-at-survivor",
			Scenario: hurried(withMistakes(kubeadmStaleSurvivor(),
				after("wait until etcd has stopped on all masters", harness.Step{Name: "remove the old data everywhere", On: harness.Everyone, Do: harness.Script("rm -rf " + harness.DataDir)}),
				rewrite("add --force-new-cluster to the manifest of m1", "`force-new-cluster=true`", "`initial-cluster=m1=` (peer `m1`)")), 20*time.Second)},
		{Name: "third-master-forgotten", Summary: "m2 is added back, and the recovery stops at two members",
			Catches: "members-are",
			Scenario: withMistakes(kubeadmStaleSurvivor(), append(withoutStartingM3(),
				skip("add m3 to the members"), skip("remove the old data of m3"), skip("write the manifest of m3"))...)},
		{Name: "survivor-taken-for-current", Summary: "m1 is behind, but the scenario promises that nothing is lost",
			Catches: "nothing-lost", Containers: true,
			Scenario: sure},
		{Name: "survivor-not-behind", Summary: "m1 has not missed anything, so the drill cannot show the loss from a stale survivor",
			Catches: "survivor-was-behind", Premise: true,
			Scenario: hurried(current, 5*time.Second)},
	}
}

func withoutStartingM3() []mistake {
	return []mistake{
		skip("start etcd on m3"), skip("verify that m3 has joined"), skip("verify that all members are listed"),
		skip("stop etcd on m1 again"), skip("wait until etcd has stopped on m1 again"), skip("start etcd on m1 without the flag"),
		skip("verify that m1 serves again"),
	}
}
