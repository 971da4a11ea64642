package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/recovery"
)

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
