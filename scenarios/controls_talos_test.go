package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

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
