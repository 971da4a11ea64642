package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// dcosInstallFailure makes one of three members fail to start during the first installation, because of a disk problem. There is
// no data to lose, so the checks require only a complete cluster that keeps its new writes.
func dcosInstallFailure() harness.Scenario {
	return harness.Scenario{
		Name:     "dcos-1-install-failure",
		Source:   recovery.DcosScenario("Scenario 1"),
		Summary:  "a member fails to start during the first installation; uninstall, check the hosts, reinstall",
		Labels:   []string{"dcos", "install"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.SpoilDisk{Who: harness.Hosts("m3")}},
		AtBirth:  true,
		Premises: []harness.Check{check.FailedToStart{Who: harness.Hosts("m3")}},
		Recover:  recovery.DcosReinstall{Failed: "m3"},
		Promises: []harness.Check{
			check.ProcedureCompleted{},
			check.MembersAre{Who: harness.Everyone},
			check.ReplicasAgree{},
			check.WatchersAgree{},
			check.NoAlarms{},
			check.AsSafeAsBefore{},
			check.QuotaHasRoom{},
			check.EveryMemberServes{},
			check.ServiceRestored{},
			check.NewWritesKept{},
			check.Linearizable{},
			check.RevisionsUnique{},
			check.WatcherInformed{},
			check.LeasesAgree{},
			check.RestartKeepsMembers{},
			check.SurvivesOneMemberLoss{},
		},
		StandIns: []string{
			"installing and uninstalling the package: replaced by writing static Pod manifests and deleting etcd's data",
			"an unhealthy agent: simulated by a file that blocks the data directory's path and remains after uninstalling",
			"the DC/OS health checks: replaced by a disk test and a connectivity test (etcdctl) on each agent; versions and resources are not checked",
		},
		Within: 60 * time.Second,
	}
}

// dcosTaskCrash kills the only member's process. The task restarts automatically and keeps its data.
func dcosTaskCrash() harness.Scenario {
	return harness.Scenario{
		Name:     "dcos-3-task-crash",
		Source:   harness.Source{Document: "DC/OS: Troubleshooting etcd", Section: "Scenario 3, the task crashes but the agent remains healthy"},
		Summary:  "the only member's process crashes and is restarted in place",
		Labels:   []string{"dcos", "crash"},
		Given:    harness.ClusterSpec{Members: 1, OnlyBecause: "the document's scenario 3 is about a single member (kubernetes.high_availability is false)"},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.KillEtcd{Who: harness.Everyone}},
		Premises: []harness.Check{check.EtcdDied{Who: harness.Everyone}, check.WritesWereAcknowledged{}},
		Promises: alone(without(recoveryChecks(everyone, sameClusterID,
			check.NothingLost{}, check.RevisionsUnique{}, check.WatcherInformed{}, check.CachesFresh{}), check.ProcedureCompleted{})),
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{"the DC/OS agent that restarts the task: replaced by firedrill's host agent, which restarts etcd when it exits"},
		Within:   60 * time.Second,
	}
}

// dcosScaleUpCrash adds a second member that crashes before it connects. With one of two voting members running, there is no
// quorum, so the new member cannot be removed. A backup exists from before the scale-up.
func dcosScaleUpCrash() harness.Scenario {
	return harness.Scenario{
		Name:     "dcos-2-scale-up-crash",
		Source:   recovery.DcosScenario("Scenario 2"),
		Summary:  "a member added to a single-member cluster crashes before it connects; restore the backup, scale up again",
		Labels:   []string{"dcos", "snapshot", "quorum-loss", "member"},
		Given:    harness.ClusterSpec{Members: 1, OnlyBecause: "the document's scenario 2 is about scaling from one member to three"},
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second},
		Break:    []harness.Fault{fault.StrandMember{Through: harness.Everyone, Name: "m2"}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.DcosScaleUp{To: 3},
		Promises: recoveryChecks(check.MembersAre{Who: harness.Hosts("m1", "m2", "m3")}, sameClusterID, check.CutAtSnapshot{}),
		Hazards:  historyHazards(),
		StandIns: dcosStandIns(),
		LeftOut: []string{
			"Scenario 2, the keyspace snapshot with etcdctl: it is meant for a cluster outside DC/OS, so the backup is restored instead",
			"Scenario 2, contacting technical support if scaling up fails again",
		},
		Within: 60 * time.Second,
	}
}

// dcosAgentLoss destroys the only member's host and disk. The recovery restores the periodic backup.
func dcosAgentLoss() harness.Scenario {
	source := recovery.DcosScenario("Scenario 3, the DC/OS agent permanently fails")
	return harness.Scenario{
		Name:     "dcos-3-agent-loss",
		Source:   source,
		Summary:  "the only member's host is lost; restore the periodic backup on a new host",
		Labels:   []string{"dcos", "snapshot", "host-loss"},
		Given:    harness.ClusterSpec{Members: 1, OnlyBecause: "the document's scenario 3 is about a single member (kubernetes.high_availability is false)"},
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second},
		Break:    []harness.Fault{fault.LoseHost{Who: harness.Everyone}},
		Premises: []harness.Check{check.HostsWereLost{Who: harness.Everyone}, check.WritesWereAcknowledged{}},
		Recover:  recovery.DcosRestore{From: source},
		Promises: alone(recoveryChecks(everyone, sameClusterID, check.CutAtSnapshot{})),
		Hazards:  historyHazards(),
		StandIns: dcosStandIns(),
		Within:   60 * time.Second,
	}
}

// dcosPodReplace destroys one of three members. `pod replace` relaunches it on another host under its old name.
func dcosPodReplace() harness.Scenario {
	source := recovery.DcosScenario("Scenario 4, a single etcd task crashes permanently")
	return harness.Scenario{
		Name:     "dcos-4-pod-replace",
		Source:   source,
		Summary:  "one of three hosts lost; its member is removed and relaunched on another host",
		Labels:   []string{"dcos", "member"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.LoseHost{Who: harness.Hosts("m3")}},
		Premises: []harness.Check{check.HostsWereLost{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.MemberReplace{Lost: "m3", AsVoter: true, From: source},
		Promises: replaced(),
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		StandIns: []string{"dcos beta-kubernetes pod replace, which cleans up and relaunches a task: " +
			"replaced by the steps in etcd's guide, which remove the member first"},
		Within: 60 * time.Second,
	}
}

// dcosQuorumLoss destroys two of three members. The cluster is re-created from the previous backup, with the same names and token.
func dcosQuorumLoss() harness.Scenario {
	source := recovery.DcosScenario("Scenario 4, two or more etcd tasks crash permanently")
	return harness.Scenario{
		Name:     "dcos-4-quorum-loss",
		Source:   source,
		Summary:  "two of three hosts lost; the cluster is re-created from the previous backup",
		Labels:   []string{"dcos", "snapshot", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second},
		Break:    []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.HostsWereLost{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.DcosRestore{Survivors: []string{"m1"}, From: source},
		Promises: recoveryChecks(everyone, sameClusterID, check.CutAtSnapshot{}),
		Sized:    smaller("the only host lost; the cluster is re-created from the previous backup", recovery.DcosRestore{From: source}),
		Hazards:  historyHazards(),
		StandIns: dcosStandIns(),
		Within:   60 * time.Second,
	}
}

func dcosStandIns() []string {
	return []string{
		"dcos beta-kubernetes backup and restore, which store etcd's keys in Ark archives: replaced by etcd snapshots",
		"the package's scheduler, which assigns tasks to new agents: replaced by new hosts with the old names",
	}
}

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
