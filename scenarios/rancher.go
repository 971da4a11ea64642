package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

var rancherSource = harness.Source{Document: "Rancher 1.5: Kubernetes - Disaster Recovery", Section: "all steps"}

// rancherSoleSurvivor powers off two of three hosts and leaves their disks intact. The survivor becomes a single-member cluster,
// which new hosts join. The cluster ID is unchanged, because the original cluster was bootstrapped on the survivor with the same
// address and token. If the lost members return, they accept the survivor as their old peer.
func rancherSoleSurvivor() harness.Scenario {
	return harness.Scenario{
		Name:     "rancher-sole-survivor",
		Source:   rancherSource,
		Summary:  "two of three hosts permanently down; run Rancher's disaster script on the survivor, then new hosts join",
		Labels:   []string{"rancher", "survivor", "quorum-loss", "host-loss"},
		Given:    rancherCluster(),
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.PowerOff{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.HostsWereOff{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.RancherDisaster{Survivor: "m1"},
		Promises: recoveryChecks(check.MembersAre{Who: harness.Hosts("m1", "m4", "m5")}, sameClusterID, check.CutAtSurvivor{Host: "m1"}),
		Hazards:  append(historyHazards(), check.DeadStayOut{}),
		StandIns: rancherStandIns(),
		LeftOut:  rancherLeftOut("they stay powered off and keep their disks"),
		Within:   90 * time.Second,
	}
}

// rancherSoleSurvivorJoined is rancherSoleSurvivor with a survivor that joined the cluster later, so the cluster ID changes.
func rancherSoleSurvivorJoined() harness.Scenario {
	s := rancherSoleSurvivor()
	s.Name += "-joined"
	s.Summary = "like rancher-sole-survivor, but the survivor is not the cluster's first member, so the cluster ID changes"
	s.Break = []harness.Fault{fault.PowerOff{Who: harness.AllBut("m2")}}
	s.Premises = []harness.Check{check.QuorumWasLost{}, check.HostsWereOff{Who: harness.AllBut("m2")}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.RancherDisaster{Survivor: "m2"}
	s.Promises = recoveryChecks(check.MembersAre{Who: harness.Hosts("m2", "m4", "m5")}, newClusterID, check.CutAtSurvivor{Host: "m2"})
	return s
}

// rancherDirtyHosts is rancherSoleSurvivor without new hosts. The old hosts return with their old data, and are cleaned one at a
// time.
func rancherDirtyHosts() harness.Scenario {
	s := rancherSoleSurvivor()
	s.Name = "rancher-dirty-hosts"
	s.Summary = "two of three hosts down; run Rancher's disaster script on the survivor, then clean and re-add the old hosts one at a time"
	s.Labels = []string{"rancher", "survivor", "quorum-loss"}
	s.OldHostsReturn = true
	s.LeftOut = rancherLeftOut("the hosts are powered on again, and their old etcd data is deleted")
	s.Recover = recovery.RancherDisaster{Survivor: "m1", OldHosts: true}
	s.Promises = recoveryChecks(everyone, sameClusterID, check.CutAtSurvivor{Host: "m1"})
	s.Hazards = historyHazards() // every lost host rejoins
	return s
}

// rancherHealthyStop: one of three hosts is lost, and the others keep quorum. The
// document says to stop immediately, and the procedure does.
func rancherHealthyStop() harness.Scenario {
	s := rancherSoleSurvivor()
	s.Name = "rancher-healthy-stop"
	s.Summary = "one of three hosts lost, quorum intact; the procedure must stop, because no disaster recovery is needed"
	s.Labels = []string{"rancher", "refusal"}
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts("m3")}}
	s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.RancherDisaster{Survivor: "m1"}
	s.LeftOut = rancherLeftOut("the lost host and its disk are already destroyed")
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

// rancherCluster returns a cluster that is scaled up from one host, like Rancher's etcd service.
func rancherCluster() harness.ClusterSpec {
	return harness.ClusterSpec{Members: 3, Grown: true, OnlyBecause: "Rancher runs etcd on up to 3 hosts"}
}

// rancherLeftOut lists the omitted steps. disconnected describes what happens to the disconnected hosts.
func rancherLeftOut(disconnected string) []string {
	return []string{
		"step 2, deleting the disconnected hosts: " + disconnected,
		"step 4, labels for separated planes: every host may run etcd",
	}
}

func rancherStandIns() []string {
	return []string{
		"etcdctl cluster-health (etcd v2 API): replaced by a linearizable read through the survivor",
		"the disaster and delete scripts in Rancher's image: replaced by the commands that they run",
	}
}
