package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// carelessRancher are mistakes in Rancher's procedure.
func carelessRancher() []Control {
	stop := harness.Step{Name: "run disaster without asking", On: harness.Hosts("m1"), Do: harness.Script("mkdir -p /root && mv " + harness.ManifestPath + " /root/etcd.yaml")}
	return []Control{
		{Name: "disaster-in-a-healthy-cluster", Summary: "the disaster script is run on m1 without checking the cluster's health",
			Catches:  "procedure-refused",
			Scenario: withDeadline(withMistakes(rancherHealthyStop(), skip("check that the cluster is unhealthy")), 25*time.Second)},
		{Name: "stopped-before-asking", Summary: "etcd on m1 is stopped before the cluster's health is checked",
			Catches: "nothing-changed", Says: "etcd on m1",
			Scenario: withMistakes(rancherHealthyStop(), first(stop),
				instead("check that the cluster is unhealthy", harness.Script(`echo "cluster is healthy: there is no disaster, stop immediately"; exit 1`)))},
		{Name: "both-old-hosts-at-once", Summary: "both old hosts return with their old data, form a quorum, and pull the survivor back into the old cluster",
			// Writes that the survivor acknowledged as a single member are lost. Hashes cannot be compared reliably, because the survivor
			// responds only in some runs.
			Catches:  "cut-at-survivor",
			Scenario: withDeadline(withMistakes(rancherDirtyHosts(), bothAtOnce), 30*time.Second)},
		{Name: "delete-on-the-sole-survivor", Summary: "the delete script is run on the survivor instead of on m2",
			Catches: "procedure-completed", Says: "(add m2 to the members)",
			Scenario: withMistakes(rancherDirtyHosts(),
				on("stop etcd on m2", harness.Hosts("m1")), on("wait until etcd has stopped on m2", harness.Hosts("m1")), on("remove the old data of m2", harness.Hosts("m1")),
				failFast("add m2 to the members"))},
		{Name: "old-host-not-cleaned", Summary: "m2 returns with its old data, and the delete script is not run",
			Catches: "procedure-completed", Says: "(verify that m2 has joined)",
			Scenario: withDeadline(withMistakes(rancherDirtyHosts(), skip("remove the old data of m2")), 30*time.Second)},
		{Name: "the-dead-return", Summary: "the old hosts are powered on without fencing, form a quorum, and pull the survivor back into the old cluster",
			Catches: "dead-stay-out", Containers: true,
			Scenario: strictly(rancherSoleSurvivor())},
		{Name: "new-host-not-started", Summary: "m5 is added to the members and never started",
			Catches: "members-are",
			Scenario: withMistakes(rancherSoleSurvivor(), skip("start etcd on m5"),
				failFast("verify that m5 has joined"))},
	}
}

// bothAtOnce brings the old hosts back and does nothing else to them.
func bothAtOnce(steps []harness.Step) ([]harness.Step, error) {
	at, err := find(steps, "bring old host m2 back")
	if err != nil {
		return nil, err
	}
	both := steps[at]
	both.Name = "bring both old hosts back"
	both.On = harness.Hosts("m2", "m3")
	both.AtOnce = true
	return append(steps[:at:at], both, harness.Step{
		Name: "look at all members", On: harness.Hosts("m1"), Await: true,
		Do: harness.Script(`{{etcdctl "m2" "m3"}} endpoint health`),
	}), nil
}
