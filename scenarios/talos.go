package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

func talosSource(section string) harness.Source {
	return harness.Source{Document: "talos-disaster-recovery.md", Section: section}
}

// talosRecoverSnapshot: two of three control plane nodes are lost. A snapshot of the
// survivor is taken, what is left is wiped, one node is bootstrapped from the snapshot, and
// the others join it as learners. Talos restores with an empty cluster token, and its cluster was
// born with etcd's default one, so the cluster ID is a new one.
func talosRecoverSnapshot() harness.Scenario {
	return harness.Scenario{
		Name:     "talos-recover-snapshot",
		Source:   talosSource("Recovering from the Backup"),
		Summary:  "two of three nodes lost; save the survivor's database, wipe, bootstrap from it, the others join as learners",
		Labels:   []string{"talos", "snapshot", "quorum-loss", "host-loss"},
		Given:    talosCluster(3),
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second},
		Break:    []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.HostsWereLost{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.TalosRecover{Survivors: []string{"m1"}},
		Promises: recovered(everyone, false, check.CutAtSnapshot{OrSurvivor: "m1"}),
		Sized:    smaller("the only node lost; a new one is bootstrapped from the latest snapshot", recovery.TalosRecover{}),
		Hazards:  historyHazards(),
		StandIns: talosStandIns(),
		LeftOut:  []string{"Preparing Control Plane Nodes, pointing the Kubernetes endpoint to other addresses: nodes keep theirs"},
		Within:   60 * time.Second,
	}
}

// talosRecoverDBCopy: as above, with no snapshot to be had. The database file of
// the survivor, whose etcd runs, is copied instead. Quorum is lost, so nothing is
// written to it meanwhile, and the copy has all that the survivor had.
func talosRecoverDBCopy() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-recover-db-copy"
	s.Source = talosSource("Disaster Database Snapshot")
	s.Summary = "two of three nodes lost and no snapshot; bootstrap from a copy of the survivor's database file"
	s.Labels = []string{"talos", "survivor", "quorum-loss", "host-loss"}
	s.Backups = harness.BackupJob{}
	s.Recover = recovery.TalosRecover{Survivors: []string{"m1"}, DBCopy: true}
	s.Sized = expendable
	s.Promises = recovered(everyone, false, check.CutAtSurvivor{Host: "m1"})
	return s
}

// talosQuorumRestorable: one of three nodes is lost. The document prefers to
// restore the quorum, and so the node is replaced.
func talosQuorumRestorable() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-quorum-restorable"
	s.Source = talosSource("Recovery")
	s.Summary = "one of three nodes lost, quorum kept: no recovery, the node is replaced"
	s.Labels = []string{"talos", "member", "host-loss"}
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts("m3")}}
	s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.TalosReplace{Lost: "m3"}
	s.Sized = nil
	s.Promises = replaced()
	s.Hazards = []harness.Check{check.LeaseTermsKept{}}
	return s
}

// talosSingleNode: the only control plane node is lost, machine and disk.
func talosSingleNode() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-single-node"
	s.Source = talosSource("Single Control Plane Node Cluster")
	s.Summary = "the only node is lost; a new one is bootstrapped from the latest snapshot"
	s.Given = talosCluster(1)
	s.Given.OnlyBecause = "it is about a control plane of a single node"
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Everyone}, check.WritesWereAcknowledged{}}
	s.Recover = recovery.TalosRecover{}
	s.Sized = nil
	s.Promises = alone(recovered(everyone, false, check.CutAtSnapshot{}))
	return s
}

// talosInitNode: the survivor is a node of type init, which cannot be recovered.
// The procedure refuses before anything is wiped.
func talosInitNode() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-init-node"
	s.Source = talosSource("Init Node")
	s.Summary = "as talos-recover-snapshot, with a node of type init: the procedure refuses before anything is wiped"
	s.Labels = []string{"talos", "quorum-loss", "refusal"}
	s.Given = withInitNode(s.Given)
	s.Sized = nil
	s.Promises = []harness.Check{check.ProcedureRefused{Because: "nodes of type init cannot be recovered"}, check.NothingChanged{}, check.Linearizable{UntilOutage: true}}
	s.Hazards = nil // nobody serves in the end who could be asked
	return s
}

// talosInitNodeConverted: as above, and the node is converted first.
func talosInitNodeConverted() harness.Scenario {
	s := talosRecoverSnapshot()
	s.Name = "talos-init-node-converted"
	s.Source = talosSource("Init Node")
	s.Summary = "as talos-init-node, with the node converted to controlplane first: it recovers"
	s.Given = withInitNode(s.Given)
	s.Recover = recovery.TalosRecover{Survivors: []string{"m1"}, Convert: []string{"m1"}}
	s.Sized = expendable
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
		"talosctl: the commands that it runs on a node",
		"a node's machine type, part of its machine configuration: the file " + recovery.TalosMachineType,
		"the EPHEMERAL partition: etcd's data directory, which is wiped without a reboot",
	}
}

// carelessTalos are mistakes in Talos' procedure.
func carelessTalos() []Control {
	return []Control{
		{Name: "talos-older-snapshot", Summary: "the node is bootstrapped from the snapshot before the latest",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(ByBackup(talosRecoverSnapshot()), instead("fetch the latest snapshot", harness.FetchBackup{To: "/root/db.snapshot", Back: 1}))},
		{Name: "talos-another-snapshot", Summary: "the snapshot on the node is not the one whose figures were saved",
			Catches: "procedure-completed", Says: "(check the snapshot against the saved figures)",
			Scenario: withMistakes(ByBackup(talosRecoverSnapshot()),
				after("fetch the latest snapshot", harness.Step{Name: "fetch another snapshot", On: harness.Hosts("m1"), Do: harness.FetchBackup{To: "/root/db.snapshot", Back: 1}}))},
		{Name: "talos-not-wiped", Summary: "the survivor's EPHEMERAL partition is not wiped, and it never gets to Preparing",
			Catches: "procedure-completed", Says: "(make sure that etcd is preparing on every node)",
			Scenario: withMistakes(talosRecoverSnapshot(), skip("wipe the old cluster's data"))},
		{Name: "talos-copy-checked-by-hash", Summary: "the copied database is to be restored without --recover-skip-hash-check",
			Catches: "procedure-completed", Says: "(bootstrap m1 from the snapshot)",
			Scenario: withMistakes(talosRecoverDBCopy(), rewrite("bootstrap m1 from the snapshot", " --skip-hash-check", ""))},
		{Name: "talos-init-not-asked-for", Summary: "nobody looks for nodes of type init, and one is recovered",
			Catches:  "procedure-refused",
			Scenario: hurried(withMistakes(talosInitNode(), skip("check that no node is of type init")), 25*time.Second)},
		{Name: "talos-wiped-before-the-check", Summary: "the data directory is removed under a running etcd before the node's machine type is checked",
			// It is gone, or, where half a minute had gone by since etcd was started, another is
			// in its place: etcd looks for old files then, ends where there are none, and begins anew.
			Catches: "nothing-changed", Says: harness.DataDir, Containers: true,
			Scenario: withMistakes(talosInitNode(), first(
				harness.Step{Name: "wipe too early", On: harness.Hosts("m1"), Do: harness.Script("rm -rf " + harness.DataDir)}))},
		{Name: "talos-stopped-before-the-check", Summary: "etcd on the node is stopped before its machine type is checked",
			Catches: "nothing-changed", Says: "etcd on m1",
			Scenario: hurried(withMistakes(talosInitNode(), first(
				harness.Step{Name: "stop etcd too early", On: harness.Hosts("m1"), Do: harness.Script("mkdir -p /root && mv " + harness.ManifestPath + " /root/etcd.yaml")}),
				skip("list the members on m1")), 10*time.Second)},
		{Name: "talos-manifest-edited-before-the-check", Summary: "a comment is added to etcd's manifest before the node's machine type is checked; etcd keeps running",
			Catches: "nothing-changed", Says: "manifest has changed on m1",
			Scenario: withMistakes(talosInitNode(), first(
				harness.Step{Name: "edit the manifest too early", On: harness.Hosts("m1"), Do: harness.Script(
					"cat >> " + harness.ManifestPath + " <<'EOF'\n    # - --force-new-cluster\nEOF")}))},
		{Name: "talos-lost-node-still-a-member", Summary: "the lost node's member is not removed, and a new one cannot take its place",
			Catches: "procedure-completed", Says: "(add the new member)",
			Scenario: withMistakes(talosQuorumRestorable(), skip("remove the lost member"),
				inVain("add the new member", connected))},
		{Name: "talos-replacement-left-a-learner", Summary: "the node that replaces m3 joins as a learner and is not promoted",
			Catches: "members-are",
			Scenario: withMistakes(talosQuorumRestorable(), skip("promote the learner on m3"),
				once("wait until every member is healthy"))},
		{Name: "talos-replacement-not-bootstrapped", Summary: "the node that replaces m3 is added and etcd is not started on it",
			Catches: "members-are", Says: "which was never started",
			Scenario: withMistakes(talosQuorumRestorable(), skip("start etcd on m3"),
				once("promote the learner on m3"))},
		{Name: "talos-copied-the-wrong-file", Summary: "a file of the write-ahead log is copied instead of the database",
			Catches: "procedure-completed", Says: "(bootstrap m1 from the snapshot)",
			Scenario: withMistakes(talosRecoverDBCopy(),
				rewrite("copy the database of m1", "/member/snap/db ", "/member/wal/*.wal "))},
		{Name: "talos-bootstrapped-empty", Summary: "m1 is bootstrapped, and nothing is recovered on it",
			Catches:  "cut-at-survivor",
			Scenario: withMistakes(talosRecoverDBCopy(), instead("bootstrap m1 from the snapshot", harness.Script("ls -l /root/db.snapshot")))},
		{Name: "talos-learner-left", Summary: "m3 joins as a learner and is not promoted",
			Catches: "members-are",
			Scenario: withMistakes(talosRecoverSnapshot(), skip("promote the learner on m3"),
				once("wait until every member is healthy"))},
	}
}
