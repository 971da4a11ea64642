package scenarios

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// etcdSnapshotRestore destroys all hosts except one. The same snapshot is restored on every member of a new logical cluster.
//
// Writes made after the snapshot are lost. The restore bumps the revision and marks it compacted, so that no revision is reused
// and watchers are notified. Both are required checks, so the scenario ensures that writes follow the snapshot. The restore resets
// lease TTLs.
func etcdSnapshotRestore() harness.Scenario {
	return harness.Scenario{
		Name:     "etcd-snapshot-restore",
		Source:   harness.Source{Document: "etcd operations guide: disaster recovery", Section: "restoring a cluster"},
		Summary:  "two of three hosts lost; restore one snapshot on every member of a new cluster",
		Labels:   []string{"etcd", "snapshot", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second, Age: time.Second / 2},
		Break:    []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.EtcdSnapshotRestore{Survivor: "m1"},
		Promises: recoveryChecks(everyone, newClusterID,
			check.CutAtSnapshot{}, check.RevisionsUnique{}, check.WatcherInformed{}, check.CachesFresh{}),
		Hazards: []harness.Check{check.LeaseTermsKept{}},
		Sized:   smaller("the only host lost; restore the snapshot as a new cluster on a new host", recovery.EtcdSnapshotRestore{}),
		Within:  60 * time.Second,
	}
}

// etcdSnapshotRestoreNoBump is etcdSnapshotRestore without the optional revision bump. Revisions are reused, and clients that
// watch or cache keys are not notified. Both are reported as hazards.
func etcdSnapshotRestoreNoBump() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-no-bump"
	s.Summary = "like etcd-snapshot-restore, without --bump-revision and --mark-compacted"
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", NoBump: true}
	s.Sized = smaller("like etcd-snapshot-restore-no-bump, but the only host is lost", recovery.EtcdSnapshotRestore{NoBump: true})
	s.Promises = recoveryChecks(everyone, newClusterID, check.CutAtSnapshot{})
	s.Hazards = historyHazards()
	return s
}

// etcdSnapshotRestoreControllersStopped adapts etcdSnapshotRestore to Kubernetes. The revision bump makes clients relist, but
// until then controllers act on stale caches and delete healthy pods. The procedure therefore stops the controllers first, and
// starts them after the API server has been available for a few seconds.
func etcdSnapshotRestoreControllersStopped() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-controllers-stopped"
	s.Summary = "like etcd-snapshot-restore, but the Kubernetes controllers are stopped until the restored cluster is available"
	s.Labels = append(s.Labels, "kubernetes")
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", StopControllers: true}
	s.Sized = smaller("like etcd-snapshot-restore-controllers-stopped, but the only host is lost", recovery.EtcdSnapshotRestore{StopControllers: true})
	s.Promises = append(s.Promises, check.ComponentsRunning{})
	s.OnKubernetes = []harness.Check{check.PodsUndisturbed{}, check.InformersCurrent{}}
	return s
}

// etcdSnapshotRestoreAPIServersStopped is etcdSnapshotRestore in the order that the Kubernetes documentation recommends.
func etcdSnapshotRestoreAPIServersStopped() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-api-servers-stopped"
	s.Labels = append(s.Labels, "kubernetes")
	s.Summary = "like etcd-snapshot-restore, in Kubernetes' order: stop the API servers, restore, start them, restart the controllers"
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", StopAPIServers: true}
	s.Sized = smaller("like etcd-snapshot-restore-api-servers-stopped, but the only host is lost", recovery.EtcdSnapshotRestore{StopAPIServers: true})
	s.Promises = append(s.Promises, check.ComponentsRunning{})
	s.LeftOut = []string{"restarting the kubelets, which Kubernetes also recommends: the drill's nodes keep their caches"}
	return s
}

// etcdSnapshotRestoreAuth is etcdSnapshotRestore with authentication, and a client that logged in with a password before the
// disaster. The snapshot contains users and roles but no tokens, and old tokens refer to an index in the old Raft log.
//
// The guide does not cover authentication, so new hosts get the CA key and a root client certificate as they do in RKE.
func etcdSnapshotRestoreAuth() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-auth"
	s.Summary = "like etcd-snapshot-restore, with authentication: checks users, roles and old tokens"
	s.Labels = append(s.Labels, "auth")
	s.Given.TLS = etcdTLS
	s.Given.Auth = true
	s.Backups.Bucket = "etcd-backups"
	s.Backups.Bundle = "pki.bundle.tar.gz"
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", TLS: true}
	s.Sized = smaller("like etcd-snapshot-restore, but authentication is enabled and the only host is lost", recovery.EtcdSnapshotRestore{TLS: true})
	s.Promises = append(s.Promises, check.UsersBind{})
	s.Hazards = append(s.Hazards, check.OldTokensWork{})
	s.StandIns = []string{
		"the Raft log of a long-running cluster: simulated by 6,400 no-op entries before the first client connects",
		"the CA that issues certificates for new hosts: replaced by a CA key bundle stored with the backups",
	}
	return s
}

// etcdTLS holds the certificate paths on the hosts. etcdctl and etcd use different certificates.
var etcdTLS = harness.TLSFiles{
	CA: "/etc/etcd/pki/ca.crt", CAKey: "/etc/etcd/pki/ca.key",
	Cert: "/etc/etcd/pki/server.crt", Key: "/etc/etcd/pki/server.key",
	PeerCert: "/etc/etcd/pki/peer.crt", PeerKey: "/etc/etcd/pki/peer.key",
	ClientCert: "/etc/etcd/pki/root.crt", ClientKey: "/etc/etcd/pki/root.key",
}

// etcdMemberReplace powers off one of three hosts and leaves its disk intact. The lost member is removed, and a learner joins from
// a host with a new name and address.
//
// The lost host is later powered on again, and the other members reject it as removed.
func etcdMemberReplace() harness.Scenario {
	source := harness.Source{Document: "etcd operations guide: runtime reconfiguration", Section: "replace a failed machine"}
	return harness.Scenario{
		Name:     "etcd-member-replace",
		Source:   source,
		Summary:  "one of three hosts powered off; remove its member, add a learner on a new host, promote it; then the old host returns",
		Labels:   []string{"etcd", "member"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.PowerOff{Who: harness.Hosts("m3")}},
		Premises: []harness.Check{check.HostsWereOff{Who: harness.Hosts("m3")}, check.WritesWereAcknowledged{}},
		Recover:  recovery.MemberReplace{Lost: "m3", NewName: true, From: source},
		Promises: replacedBeside(3),
		Sized:    func(of *harness.Scenario, members int) { of.Promises = replacedBeside(members) },
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		Within:   60 * time.Second,
	}
}

// replacedBeside returns the required checks for replacing m3 with a differently named host. A user's procedure may reuse the old
// name instead.
func replacedBeside(members int) []harness.Check {
	names := slices.DeleteFunc(harness.HostNames(1, members+1), func(name string) bool { return name == "m3" })
	return append(quorumKept(check.MembersAre{Who: harness.Hosts(names...), Or: harness.Everyone}), check.DeadStayOut{})
}

// replaced returns the required checks for replacing m3 under its old name. The old host is destroyed, so it cannot return.
func replaced() []harness.Check {
	return append(quorumKept(everyone), check.MemberReplaced{Host: "m3"})
}
