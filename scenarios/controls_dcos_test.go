package scenarios

import "github.com/etcd-firedrill/firedrill/harness"

// carelessDcos are mistakes in restoring a DC/OS package's backup.
func carelessDcos() []Control {
	return []Control{
		{Name: "different-backup-on-one-task", Summary: "m3 is restored from an older backup than the others",
			Catches: "replicas-agree",
			Scenario: withMistakes(dcosQuorumLoss(),
				after("fetch the backup to every host", harness.Step{Name: "fetch another backup to m3", On: harness.Hosts("m3"),
					Do: harness.FetchBackup{To: "/root/snapshot.db", Back: 1}}))},
		{Name: "older-backup", Summary: "every task is restored from the second-newest backup",
			Catches: "cut-at-snapshot", Containers: true,
			Scenario: withMistakes(dcosQuorumLoss(),
				instead("fetch the backup to every host", harness.FetchBackup{To: "/root/snapshot.db", Back: 1}))},
		{Name: "survivor-not-wiped", Summary: "m1's old data is not wiped, and blocks the restore",
			Catches: "procedure-completed", Says: "(restore the backup on every host)",
			Scenario: withMistakes(dcosQuorumLoss(), skip("wipe the old cluster's data"))},
		{Name: "older-backup-of-one", Summary: "the only task is restored from the second-newest backup",
			Catches: "cut-at-snapshot",
			Scenario: withMistakes(dcosAgentLoss(),
				instead("fetch the backup to every host", harness.FetchBackup{To: "/root/snapshot.db", Back: 1}))},
		{Name: "started-on-an-empty-disk", Summary: "the only task is started without restoring the backup",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(dcosAgentLoss(), instead("restore the backup on every host", harness.Script("ls -l /root/snapshot.db")))},
		{Name: "relaunched-and-not-started", Summary: "the backup is restored, but etcd is not started",
			Catches: "service-restored",
			Scenario: withMistakes(dcosAgentLoss(), skip("start etcd on every host"),
				failFast("wait until every member is healthy"))},
		{Name: "scaled-up-from-an-older-backup", Summary: "the second-newest backup is restored before scaling up again",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(dcosScaleUpCrash(), instead("fetch the backup", harness.FetchBackup{To: "/root/snapshot.db", Back: 1}))},
		{Name: "scale-up-not-wiped", Summary: "the old data is not wiped, and blocks the restore",
			Catches: "procedure-completed", Says: "(restore the backup to a new cluster)",
			Scenario: withMistakes(dcosScaleUpCrash(), skip("wipe the old cluster's data"))},
		{Name: "scale-up-not-started", Summary: "m3 is added and never started",
			Catches: "members-are",
			Scenario: withMistakes(dcosScaleUpCrash(), skip("start etcd on m3"),
				failFast("verify that m3 has joined"))},
	}
}

// carelessInstall returns mistakes in reinstalling a DC/OS package. Leftover data is harmless, because the names, URLs and token
// are unchanged, but it fails the agent health check.
func carelessInstall() []Control {
	return []Control{
		{Name: "agent-not-repaired", Summary: "m3's disk is not repaired, so the agent health check fails",
			Catches: "procedure-completed", Says: "(check that each agent is healthy)",
			Scenario: withMistakes(dcosInstallFailure(), skip("repair the disk of m3"))},
		{Name: "install-not-wiped", Summary: "the first installation's data is not wiped, so the agent health check fails",
			Catches: "procedure-completed", Says: "(check that each agent is healthy)",
			Scenario: withMistakes(dcosInstallFailure(), skip("wipe the old cluster's data"))},
		{Name: "installed-on-a-sick-agent", Summary: "m3 is neither repaired nor checked, and the procedure does not wait for its member",
			Catches: "every-member-serves",
			Scenario: withMistakes(dcosInstallFailure(), skip("repair the disk of m3"), skip("check that each agent is healthy"),
				rewrite("wait until every member is healthy", `"m1" "m2" "m3"`, `"m1" "m2"`))},
		{Name: "task-not-launched", Summary: "etcd on m3 is neither restarted nor checked, so only two of three voting members run",
			Catches: "survives-one-member-loss",
			Scenario: withMistakes(dcosInstallFailure(), on("install etcd on every host", harness.AllBut("m3")),
				rewrite("wait until every member is healthy", `"m1" "m2" "m3"`, `"m1" "m2"`))},
		{Name: "installed-as-two-clusters", Summary: "m3 is installed with only itself in --initial-cluster",
			Catches: "members-are",
			Scenario: withMistakes(dcosInstallFailure(), on("install etcd on every host", harness.AllBut("m3")),
				after("install etcd on every host", harness.Step{Name: "install etcd on m3", On: harness.Hosts("m3"), Do: harness.Script(
					"cat > /root/etcd.yaml <<'EOF'\n{{manifest name (print `initial-cluster=` (cluster `m3`))}}EOF\nmv /root/etcd.yaml " + harness.ManifestPath)}))},
	}
}
