package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// carelessRestores are mistakes in restoring a snapshot.
func carelessRestores() []Control {
	return []Control{
		{Name: "different-snapshot-on-one-member", Summary: "m3 is restored from an older backup than the others, and the hashes are not compared",
			Catches: "replicas-agree", Containers: true,
			Scenario: withMistakes(etcdSnapshotRestore(),
				after("fetch the snapshot to every host", harness.Step{Name: "fetch another snapshot to m3", On: harness.Hosts("m3"),
					Do: harness.FetchBackup{To: "/root/snapshot.db", Back: 1}}),
				skip("compare the snapshot's hash on every host"))},
		{Name: "older-snapshot", Summary: "every member is restored from the second-newest backup",
			Catches: "cut-at-snapshot",
			Scenario: withMistakes(etcdSnapshotRestore(),
				instead("fetch the snapshot to every host", harness.FetchBackup{To: "/root/snapshot.db", Back: 1}))},
		{Name: "old-token-and-old-disk", Summary: "m2 and m3 are restored with the old token, m1 starts from its old disk",
			Catches: "cluster-id", Containers: true,
			Scenario: withDeadline(withMistakes(etcdSnapshotRestore(),
				skip("move the old data of m1 aside"),
				on("restore the snapshot on every host", harness.AllBut("m1")),
				rewrite("restore the snapshot on every host", "{{token}}-restored", "{{token}}"),
				rewrite("start etcd on every host", "(token) `-restored`", "(token)")), 20*time.Second)},
		{Name: "restored-without-bump", Summary: "the snapshot is restored without --bump-revision and --mark-compacted",
			Catches: "watcher-informed",
			Scenario: withMistakes(etcdSnapshotRestore(),
				rewrite("restore the snapshot on every host", " \\\n  --bump-revision 1000000000 --mark-compacted", ""))},
		{Name: "revisions-handed-out-again", Summary: "like restored-without-bump: the revision numbers of lost writes are reused",
			Catches: "revisions-unique",
			Scenario: withMistakes(etcdSnapshotRestore(),
				rewrite("restore the snapshot on every host", " \\\n  --bump-revision 1000000000 --mark-compacted", ""))},
		{Name: "lease-times-started-anew", Summary: "etcd's documented restore resets the TTLs of leases",
			Catches:  "lease-terms-kept",
			Scenario: strictly(etcdSnapshotRestore())},
		{Name: "backup-job-died", Summary: "the backup job stopped silently, and its last backup is restored as documented",
			Catches:  "loss-within-policy",
			Scenario: withDeadBackupJob(etcdSnapshotRestore(), 2)},
		{Name: "alarm-carried-over", Summary: "the last backup has a NOSPACE alarm, which the restored cluster keeps under an old member's ID",
			// The alarm blocks writes, so the health check would never succeed.
			Catches: "no-alarms", Containers: true,
			Scenario: withMistakes(alarmed(etcdSnapshotRestore()), once("wait until every member is healthy"))},
		{Name: "api-servers-left-stopped", Summary: "the API servers are stopped for the restore, and never started",
			Catches: "components-running", Says: "left kube-apiserver stopped", Scenario: withMistakes(etcdSnapshotRestoreAPIServersStopped(), skip("start the API servers"))},
		{Name: "old-tokens-hang", Summary: "after etcd's documented restore, clients with an old auth token hang",
			Catches:  "old-tokens-work",
			Scenario: strictly(etcdSnapshotRestoreAuth())},
		{Name: "authentication-left-disabled", Summary: "authentication is disabled after the restore and never re-enabled",
			Catches: "users-bind",
			Scenario: withMistakes(etcdSnapshotRestoreAuth(),
				after("wait until every member is healthy", harness.Step{Name: "disable authentication", On: harness.Hosts("m1"),
					Do: harness.Script(`{{etcdctl "m1"}} auth disable`)}))},
		{Name: "restored-and-not-started", Summary: "the data directories are restored, but etcd is not started",
			Catches: "service-restored",
			Scenario: withMistakes(etcdSnapshotRestore(), skip("start etcd on every host"),
				failFast("wait until every member is healthy"))},
	}
}

// carelessReplacements are mistakes in replacing one member.
func carelessReplacements() []Control {
	return []Control{
		{Name: "replacement-never-promoted", Summary: "the new member on m4 stays a learner",
			Catches: "members-are",
			Scenario: withMistakes(etcdMemberReplace(), skip("promote the learner on m4"),
				once("wait until every member is healthy"))},
		{Name: "lost-member-not-removed", Summary: "the lost member m3 is not removed, so etcd refuses to add a member to the unhealthy cluster",
			Catches: "procedure-completed", Says: "(add the new member)", Containers: true,
			Scenario: withMistakes(etcdMemberReplace(), skip("remove the lost member"),
				failFast("add the new member", connected))},
		{Name: "lost-member-left-listed", Summary: "a new member joins with --strict-reconfig-check=false; m3 is never removed, and rejoins later",
			Catches: "dead-stay-out",
			// Wait for the restart, because the old etcd keeps serving for a few seconds. It could add the member
			// and exit before it answers, and then every retry would be refused.
			Scenario: withMistakes(etcdMemberReplace(), skip("remove the lost member"),
				after("order a new host", harness.Step{Name: "switch off the strict reconfiguration check", On: harness.Hosts("m1"), Do: harness.Script(
					"cat > /root/etcd.yaml <<'EOF'\n{{manifest name `strict-reconfig-check=false`}}EOF\nold=$(pidof etcd)\nmv /root/etcd.yaml " + harness.ManifestPath +
						"\nwhile [ \"$(pidof etcd)\" = \"$old\" ]; do sleep 0.2; done")}),
				rewrite("add the new member", `etcdctl "m1" "m2"`, `etcdctl "m1"`),
				rewrite("start etcd on m4", `"m1" "m2" "m4"`, `"m1" "m2" "m3" "m4"`))},
		{Name: "quorum-lost-in-a-replacement", Summary: "after the lost member is removed, etcd on m2 is stopped temporarily",
			Catches: "no-outage-beyond-election",
			// Wait for etcd to exit, because it serves for a few more seconds during its shutdown.
			Scenario: withDeadline(withMistakes(dcosPodReplace(), after("remove the lost member", harness.Step{Name: "stop etcd on m2 for a while",
				On: harness.Hosts("m2"),
				Do: harness.Script("mkdir -p /root && mv " + harness.ManifestPath + " /root/etcd.yaml\n" +
					"while pidof etcd; do sleep 0.2; done\nsleep 20\nmv /root/etcd.yaml " + harness.ManifestPath)})), 90*time.Second)},
		{Name: "outage-too-long", Summary: "the restore is correct, but the outage limit is only 0.1 s",
			Catches: "outage-within-limit", Scenario: withinOutage(etcdSnapshotRestore(), 100*time.Millisecond)},
		{Name: "wrong-member-removed", Summary: "the procedure tries to remove the healthy member m2 instead of m3, and etcd refuses",
			Catches: "procedure-completed", Says: "(remove the lost member)",
			Scenario: withMistakes(etcdMemberReplace(), misread("find the member on m3", "m3, ", "m2, "),
				failFast("remove the lost member", connected))},
		{Name: "replacement-not-started", Summary: "m3 is added as a voter and never started",
			Catches: "members-are",
			Scenario: withMistakes(dcosPodReplace(), skip("start etcd on m3"),
				failFast("wait until every member is healthy"))},
		{Name: "replacement-as-a-new-cluster", Summary: "the new member on m3 is started with --initial-cluster-state=new",
			Catches: "procedure-completed", Says: "(wait until every member is healthy)",
			Scenario: withMistakes(dcosPodReplace(),
				rewrite("start etcd on m3", "initial-cluster-state=existing", "initial-cluster-state=new"),
				once("wait until every member is healthy"))},
		{Name: "replacement-knows-one-member", Summary: "the new member on m3 is started with only itself in --initial-cluster",
			Catches: "procedure-completed", Says: "(wait until every member is healthy)",
			Scenario: withMistakes(dcosPodReplace(),
				rewrite("start etcd on m3", `(cluster "m1" "m2" "m3")`, `(cluster "m3")`),
				failFast("wait until every member is healthy", crashLoop("m3")))},
	}
}
