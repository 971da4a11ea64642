package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

var rancherSource = harness.Source{Document: "rancher-1.5-disaster-recovery.md", Section: "Kubernetes - Disaster Recovery"}

// rancherSoleSurvivor: two of three hosts are disconnected, and stay off with their
// disks. The survivor, on which the cluster was born, is turned into a cluster of
// one and grown on new hosts. It keeps the cluster ID, because a cluster of one at
// its address with the default token is what it was born as. Nothing tells it from
// what the dead take for their own member, if they come back.
func rancherSoleSurvivor() harness.Scenario {
	return harness.Scenario{
		Name:     "rancher-sole-survivor",
		Source:   rancherSource,
		Summary:  "two of three hosts off for good; disaster on the survivor, then new hosts join",
		Labels:   []string{"rancher", "survivor", "quorum-loss", "host-loss"},
		Given:    rancherCluster(),
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.PowerOff{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.HostsWereOff{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.RancherDisaster{Survivor: "m1"},
		Promises: recovered(check.MembersAre{Who: harness.Hosts("m1", "m4", "m5")}, true, check.CutAtSurvivor{Host: "m1"}),
		Hazards:  append(historyHazards(), check.DeadStayOut{}),
		StandIns: rancherStandIns(),
		LeftOut:  rancherLeftOut("they stay off, with their disks"),
		Within:   90 * time.Second,
	}
}

// rancherSoleSurvivorJoined is the same disaster, survived by a host that had
// joined the cluster later: a cluster of one at its address has another ID.
func rancherSoleSurvivorJoined() harness.Scenario {
	s := rancherSoleSurvivor()
	s.Name += "-joined"
	s.Summary = "as rancher-sole-survivor, where the survivor had joined the cluster later: the cluster ID is a new one"
	s.Break = []harness.Fault{fault.PowerOff{Who: harness.AllBut("m2")}}
	s.Premises = []harness.Check{check.QuorumWasLost{}, check.HostsWereOff{Who: harness.AllBut("m2")}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.RancherDisaster{Survivor: "m2"}
	s.Promises = recovered(check.MembersAre{Who: harness.Hosts("m2", "m4", "m5")}, false, check.CutAtSurvivor{Host: "m2"})
	return s
}

// rancherDirtyHosts: as above, but no new host can be had. The old ones come back
// with their old data, one at a time, and are cleaned before the next.
func rancherDirtyHosts() harness.Scenario {
	s := rancherSoleSurvivor()
	s.Name = "rancher-dirty-hosts"
	s.Summary = "two of three hosts off; disaster on the survivor, then the old hosts come back, each cleaned before the next"
	s.Labels = []string{"rancher", "survivor", "quorum-loss"}
	s.OldHostsReturn = true
	s.LeftOut = rancherLeftOut("they come back, and each is cleaned")
	s.Recover = recovery.RancherDisaster{Survivor: "m1", OldHosts: true}
	s.Promises = recovered(everyone, true, check.CutAtSurvivor{Host: "m1"})
	s.Hazards = historyHazards() // no lost host is left out
	return s
}

// rancherHealthyStop: one of three hosts is lost, and the others keep quorum. The
// document says to stop immediately, and the procedure does.
func rancherHealthyStop() harness.Scenario {
	s := rancherSoleSurvivor()
	s.Name = "rancher-healthy-stop"
	s.Summary = "one of three hosts lost, quorum kept: there is no disaster, and the procedure stops"
	s.Labels = []string{"rancher", "refusal"}
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts("m3")}}
	s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.RancherDisaster{Survivor: "m1"}
	s.LeftOut = rancherLeftOut("the one that is lost is gone, machine and disk")
	s.Promises = []harness.Check{
		check.ProcedureRefused{Because: "there is no disaster"},
		check.NothingChanged{},
		check.NothingLost{},
		check.Linearizable{},
		check.DatasetIntact{},
		check.ClusterID{Kept: true},
		check.NoAlarms{},
		check.EveryMemberServes{},
		check.ServiceRestored{},
		check.RevisionsUnique{},
		check.WatcherInformed{},
		check.CachesFresh{},
		check.LeasesAgree{},
	}
	s.Hazards = []harness.Check{check.LeaseTermsKept{}}
	return s
}

// rancherCluster scaled up from one host, as Rancher's etcd service does.
func rancherCluster() harness.ClusterSpec {
	return harness.ClusterSpec{Members: 3, Grown: true, OnlyBecause: "Rancher runs etcd on up to 3 hosts"}
}

// rancherLeftOut tells what becomes of the disconnected hosts instead.
func rancherLeftOut(disconnected string) []string {
	return []string{
		"step 2, deleting the disconnected hosts: " + disconnected,
		"step 4, labels for separated planes: every host may run etcd",
	}
}

func rancherStandIns() []string {
	return []string{
		"etcdctl cluster-health, a command of etcd's v2 API: a linearizable read through the survivor",
		"the scripts disaster and delete of Rancher's image: the commands they ran",
	}
}

// carelessRancher are mistakes in Rancher's procedure.
func carelessRancher() []Control {
	stop := harness.Step{Name: "run disaster without asking", On: harness.Hosts("m1"), Do: harness.Script("mkdir -p /root && mv " + harness.ManifestPath + " /root/etcd.yaml")}
	return []Control{
		{Name: "disaster-in-a-healthy-cluster", Summary: "nobody asks whether the cluster is healthy, and disaster is run on m1",
			Catches:  "procedure-refused",
			Scenario: hurried(withMistakes(rancherHealthyStop(), skip("check that the cluster is unhealthy")), 25*time.Second)},
		{Name: "stopped-before-asking", Summary: "etcd on m1 is stopped before anybody asks whether the cluster is healthy",
			Catches: "nothing-changed", Says: "etcd on m1",
			Scenario: withMistakes(rancherHealthyStop(), first(stop),
				instead("check that the cluster is unhealthy", harness.Script(`echo "cluster is healthy: there is no disaster, stop immediately"; exit 1`)))},
		{Name: "both-old-hosts-at-once", Summary: "both old hosts come back with their old data, and are not cleaned: the old quorum pulls the survivor back into the old cluster",
			// What the survivor acknowledged as a cluster of one is gone. Whether it
			// still answers, so that hashes could be compared, differs by the run.
			Catches:  "cut-at-survivor",
			Scenario: hurried(withMistakes(rancherDirtyHosts(), bothAtOnce), 30*time.Second)},
		{Name: "delete-on-the-sole-survivor", Summary: "delete is run on the survivor instead of on m2",
			Catches: "procedure-completed", Says: "(add m2 to the members)",
			Scenario: withMistakes(rancherDirtyHosts(),
				on("stop etcd on m2", harness.Hosts("m1")), on("wait until etcd has stopped on m2", harness.Hosts("m1")), on("remove the old data of m2", harness.Hosts("m1")),
				inVain("add m2 to the members"))},
		{Name: "old-host-not-cleaned", Summary: "m2 comes back with its old data and delete is not run on it",
			Catches: "procedure-completed", Says: "(verify that m2 has joined)",
			Scenario: hurried(withMistakes(rancherDirtyHosts(), skip("remove the old data of m2")), 30*time.Second)},
		{Name: "the-dead-return", Summary: "the old hosts are powered on again, and nobody has fenced them: the old majority serves, and pulls the survivor back into the old cluster",
			Catches: "dead-stay-out", Containers: true,
			Scenario: strictly(rancherSoleSurvivor())},
		{Name: "new-host-not-started", Summary: "m5 is added to the members and never started",
			Catches: "members-are",
			Scenario: withMistakes(rancherSoleSurvivor(), skip("start etcd on m5"),
				inVain("verify that m5 has joined"))},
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
