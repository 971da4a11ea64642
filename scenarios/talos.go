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

// carelessTalos are mistakes in Talos' procedure.
func carelessTalos() []Control {
	return []Control{
		{Name: "talos-older-snapshot", Summary: "the node is bootstrapped from the second-newest snapshot",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(ByBackup(talosRecoverSnapshot()), instead("fetch the latest snapshot", harness.FetchBackup{To: "/root/db.snapshot", Back: 1}))},
		{Name: "talos-another-snapshot", Summary: "the snapshot on the node does not match the recorded snapshot status",
			Catches: "procedure-completed", Says: "(check the snapshot against the saved figures)",
			Scenario: withMistakes(ByBackup(talosRecoverSnapshot()),
				after("fetch the latest snapshot", harness.Step{Name: "fetch another snapshot", On: harness.Hosts("m1"), Do: harness.FetchBackup{To: "/root/db.snapshot", Back: 1}}))},
		{Name: "talos-not-wiped", Summary: "the survivor's EPHEMERAL partition is not wiped, so etcd never reaches the Preparing state",
			Catches: "procedure-completed", Says: "(make sure that etcd is preparing on every node)",
			Scenario: withMistakes(talosRecoverSnapshot(), skip("wipe the old cluster's data"))},
		{Name: "talos-copy-checked-by-hash", Summary: "the procedure tries to restore the copied database without --recover-skip-hash-check",
			Catches: "procedure-completed", Says: "(bootstrap m1 from the snapshot)",
			Scenario: withMistakes(talosRecoverDBCopy(), rewrite("bootstrap m1 from the snapshot", " --skip-hash-check", ""))},
		{Name: "talos-init-not-asked-for", Summary: "machine types are not checked, and a node of type init is recovered",
			Catches:  "procedure-refused",
			Scenario: withDeadline(withMistakes(talosInitNode(), skip("check that no node is of type init")), 25*time.Second)},
		{Name: "talos-wiped-before-the-check", Summary: "the data directory is removed while etcd runs, before the machine type is checked",
			// The data directory is either missing or re-created: about 30 s after it starts, etcd looks for old files, exits if the directory
			// is missing, and restarts empty.
			Catches: "nothing-changed", Says: harness.DataDir, Containers: true,
			Scenario: withMistakes(talosInitNode(), first(
				harness.Step{Name: "wipe too early", On: harness.Hosts("m1"), Do: harness.Script("rm -rf " + harness.DataDir)}))},
		{Name: "talos-stopped-before-the-check", Summary: "etcd on the node is stopped before its machine type is checked",
			Catches: "nothing-changed", Says: "etcd on m1",
			Scenario: withDeadline(withMistakes(talosInitNode(), first(
				harness.Step{Name: "stop etcd too early", On: harness.Hosts("m1"), Do: harness.Script("mkdir -p /root && mv " + harness.ManifestPath + " /root/etcd.yaml")}),
				skip("list the members on m1")), 10*time.Second)},
		{Name: "talos-manifest-edited-before-the-check", Summary: "a comment is added to etcd's manifest before the node's machine type is checked; etcd keeps running",
			Catches: "nothing-changed", Says: "manifest has changed on m1",
			Scenario: withMistakes(talosInitNode(), first(
				harness.Step{Name: "edit the manifest too early", On: harness.Hosts("m1"), Do: harness.Script(
					"cat >> " + harness.ManifestPath + " <<'EOF'\n    # - --force-new-cluster\nEOF")}))},
		{Name: "talos-lost-node-still-a-member", Summary: "the lost node's member is not removed, so its replacement cannot be added",
			Catches: "procedure-completed", Says: "(add the new member)",
			Scenario: withMistakes(talosQuorumRestorable(), skip("remove the lost member"),
				failFast("add the new member", connected))},
		{Name: "talos-replacement-left-a-learner", Summary: "the node that replaces m3 joins as a learner and is not promoted",
			Catches: "members-are",
			Scenario: withMistakes(talosQuorumRestorable(), skip("promote the learner on m3"),
				once("wait until every member is healthy"))},
		{Name: "talos-replacement-not-bootstrapped", Summary: "the node that replaces m3 is added, but its etcd is not started",
			Catches: "members-are", Says: "which was never started",
			Scenario: withMistakes(talosQuorumRestorable(), skip("start etcd on m3"),
				once("promote the learner on m3"))},
		{Name: "talos-copied-the-wrong-file", Summary: "a write-ahead log file is copied instead of the database",
			Catches: "procedure-completed", Says: "(bootstrap m1 from the snapshot)",
			Scenario: withMistakes(talosRecoverDBCopy(),
				rewrite("copy the database of m1", "/member/snap/db ", "/member/wal/*.wal "))},
		{Name: "talos-bootstrapped-empty", Summary: "m1 is bootstrapped without restoring any data",
			Catches:  "cut-at-survivor",
			Scenario: withMistakes(talosRecoverDBCopy(), instead("bootstrap m1 from the snapshot", harness.Script("ls -l /root/db.snapshot")))},
		{Name: "talos-learner-left", Summary: "m3 joins as a learner and is not promoted",
			Catches: "members-are",
			Scenario: withMistakes(talosRecoverSnapshot(), skip("promote the learner on m3"),
				once("wait until every member is healthy"))},
	}
}
