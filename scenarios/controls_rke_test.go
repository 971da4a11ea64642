package scenarios

import "github.com/etcd-firedrill/firedrill/harness"

// carelessRke returns drills with deliberate mistakes in RKE's procedure.
func carelessRke() []Control {
	return []Control{
		{Name: "rke-different-snapshot", Summary: "m6 is restored from an older snapshot than the others, and the checksums are not compared",
			Catches: "replicas-agree",
			Scenario: withMistakes(rkeRestoreNewNodes(),
				after("pull the snapshot to every node", harness.Step{Name: "pull another snapshot to m6", On: harness.Hosts("m6"),
					Do: harness.FetchBackup{To: "/opt/rke/etcd-snapshots/snapshot.db", Back: 1}}),
				skip("compare the checksums on every node"))},
		{Name: "rke-compared-in-time", Summary: "m6 gets an older snapshot, and the procedure stops when it compares the checksums",
			Catches: "procedure-completed", Says: "(compare the checksums on every node)",
			Scenario: withMistakes(rkeRestoreNewNodes(),
				after("pull the snapshot to every node", harness.Step{Name: "pull another snapshot to m6", On: harness.Hosts("m6"),
					Do: harness.FetchBackup{To: "/opt/rke/etcd-snapshots/snapshot.db", Back: 1}}))},
		{Name: "rke-components-not-restarted", Summary: "step 7 is skipped, so the components resume from the last revision that they saw",
			Catches:  "caches-fresh",
			Scenario: withMistakes(rkeRestoreCleanedNodes(), skip("restart the components"))},
		{Name: "rke-node-not-cleaned", Summary: "m3 is not cleaned, and its old data blocks the restore",
			Catches: "procedure-completed", Says: "(restore the snapshot on every node)",
			Scenario: withMistakes(rkeRestoreCleanedNodes(), on("clean the nodes", harness.AllBut("m3")))},
		{Name: "rke-without-certificates", Summary: "the bundle is not extracted on m6, so etcd on m6 has no certificates",
			Catches: "procedure-completed", Says: "(wait until every member is healthy)",
			Scenario: withMistakes(rkeRestoreNewNodes(), on("make the nodes' certificates with the bundle's authority", harness.Hosts("m4", "m5")),
				failFast("wait until every member is healthy", crashLoop("m6")))},
		{Name: "rke-older-snapshot", Summary: "every node is restored from the second-newest snapshot",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(rkeRestoreCleanedNodes(), instead("pull the snapshot to every node", harness.FetchBackup{To: "/opt/rke/etcd-snapshots/snapshot.db", Back: 1}))},
	}
}
