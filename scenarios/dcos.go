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
