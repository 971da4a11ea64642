package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

func talosSource(section string) harness.Source {
	return harness.Source{Document: "Talos: Disaster Recovery", Section: section}
}

// talosRecoverSnapshot destroys two of three control plane nodes. The recovery takes a snapshot of the survivor, wipes the node,
// bootstraps from the snapshot, and adds the other nodes as learners. The cluster ID changes, because Talos restores with an empty
// cluster token instead of etcd's default.
func talosRecoverSnapshot() harness.Scenario {
	return harness.Scenario{
		Name:     "talos-recover-snapshot",
		Source:   talosSource("Recovering from the Backup"),
		Summary:  "two of three nodes lost; snapshot the survivor, wipe it, bootstrap from the snapshot, add the others as learners",
		Labels:   []string{"talos", "snapshot", "quorum-loss", "host-loss"},
		Given:    talosCluster(3),
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second},
		Break:    []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.HostsWereLost{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.TalosRecover{Survivors: []string{"m1"}},
		Promises: recoveryChecks(everyone, newClusterID, check.CutAtSnapshot{OrSurvivor: "m1"}),
		Sized:    smaller("the only node lost; bootstrap a new node from the latest snapshot", recovery.TalosRecover{}),
		Hazards:  historyHazards(),
		StandIns: talosStandIns(),
		LeftOut: []string{
			"Preparing Control Plane Nodes, updating the Kubernetes endpoint: the nodes keep their addresses",
			"the secret material in the machine configuration: the drill's nodes have none, but a real recovery needs it",
		},
		Within: 60 * time.Second,
	}
}

// talosRecoverDBCopy is talosRecoverSnapshot with a copy of the survivor's database file instead of a snapshot. The copy is
// complete although etcd is running, because nothing is written without a quorum.
func talosRecoverDBCopy() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-recover-db-copy"
	s.Source = talosSource("Disaster Database Snapshot")
	s.Summary = "two of three nodes lost and no snapshot; bootstrap from a copy of the survivor's database file"
	s.Labels = []string{"talos", "survivor", "quorum-loss", "host-loss"}
	s.Backups = harness.BackupJob{}
	s.Recover = recovery.TalosRecover{Survivors: []string{"m1"}, DBCopy: true}
	s.Sized = adjustForSmallCluster
	s.Promises = recoveryChecks(everyone, newClusterID, check.CutAtSurvivor{Host: "m1"})
	return s
}

// talosQuorumRestorable: one of three nodes is lost. The document prefers to
// restore the quorum, and so the node is replaced.
func talosQuorumRestorable() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-quorum-restorable"
	s.Source = talosSource("Recovery")
	s.Summary = "one of three nodes lost, quorum intact; replace the node without restoring a snapshot"
	s.Labels = []string{"talos", "member", "host-loss"}
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts("m3")}}
	s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.TalosReplace{Lost: "m3"}
	s.Sized = nil
	s.Promises = replaced()
	s.Hazards = []harness.Check{check.LeaseTermsKept{}}
	return s
}

// talosSingleNode destroys the only control plane node and its disk.
func talosSingleNode() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-single-node"
	s.Source = talosSource("Single Control Plane Node Cluster")
	s.Summary = "the only node is lost; bootstrap a new node from the latest snapshot"
	s.Given = talosCluster(1)
	s.Given.OnlyBecause = "the scenario is about a single-node control plane"
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Everyone}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.TalosRecover{}
	s.Sized = nil
	s.Promises = alone(recoveryChecks(everyone, newClusterID, check.CutAtSnapshot{}))
	return s
}

// talosInitNode: the survivor is a node of type init, which cannot be recovered.
// The procedure refuses before anything is wiped.
func talosInitNode() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-init-node"
	s.Source = talosSource("Init Node")
	s.Summary = "like talos-recover-snapshot, with a node of type init: the procedure must stop before anything is wiped"
	s.Labels = []string{"talos", "quorum-loss", "refusal"}
	s.Given = withInitNode(s.Given)
	s.Sized = nil
	s.Promises = []harness.Check{check.ProcedureRefused{Because: "nodes of type init cannot be recovered"}, check.NothingChanged{}, check.Linearizable{UntilOutage: true}}
	s.Hazards = nil // no member can be queried at the end
	return s
}

// talosInitNodeConverted is talosInitNode with the node first converted to controlplane.
func talosInitNodeConverted() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-init-node-converted"
	s.Source = talosSource("Init Node")
	s.Summary = "like talos-init-node, but the node is first converted to controlplane, so the recovery succeeds"
	s.Given = withInitNode(s.Given)
	s.Recover = recovery.TalosRecover{Survivors: []string{"m1"}, Convert: []string{"m1"}}
	s.Sized = adjustForSmallCluster
	return s
}

// talosCluster is bootstrapped on one node, which the others join.
func talosCluster(members int) harness.ClusterSpec {
	return harness.ClusterSpec{Members: members, Grown: true, Files: []harness.HostFile{
		{On: harness.Everyone, Path: recovery.TalosMachineType, Text: "controlplane\n"},
	}}
}

func withInitNode(g harness.ClusterSpec) harness.ClusterSpec {
	g.Files = append(g.Files, harness.HostFile{On: harness.Hosts("m1"), Path: recovery.TalosMachineType, Text: "init\n"})
	return g
}

func talosStandIns() []string {
	return []string{
		"talosctl: replaced by the commands that it runs on a node",
		"the machine type in a node's machine configuration: replaced by the file " + recovery.TalosMachineType,
		"the EPHEMERAL partition: replaced by etcd's data directory, which is wiped without a reboot",
	}
}
