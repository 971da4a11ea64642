package scenarios

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// etcdSnapshotRestore: all hosts but one are lost, machine and disk. The same
// snapshot is restored on every member of a new logical cluster.
//
// What was written after the snapshot is lost, and the report says how much. The
// restore bumps revisions and marks them compacted, so that no revision is handed
// out twice and held watchers are told: both are promises here, and so chance must
// not have it that nothing was written. The times of leases start anew with it.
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
		Promises: recovered(everyone, false, check.CutAtSnapshot{}, check.RevisionsUnique{}, check.WatcherInformed{}, check.CachesFresh{}),
		Hazards:  []harness.Check{check.LeaseTermsKept{}},
		Sized:    smaller("the only host lost; restore the snapshot on a new one, a new cluster", recovery.EtcdSnapshotRestore{}),
		Within:   60 * time.Second,
	}
}

// etcdSnapshotRestoreNoBump: as etcd-snapshot-restore, without the revision bump,
// which the guide leaves to the reader. So revisions are handed out again, and
// clients that watch or cache keys are not told: hazards here.
func etcdSnapshotRestoreNoBump() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-no-bump"
	s.Summary = "as etcd-snapshot-restore, without --bump-revision and --mark-compacted"
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", NoBump: true}
	s.Sized = smaller("as etcd-snapshot-restore-no-bump, with its only host lost", recovery.EtcdSnapshotRestore{NoBump: true})
	s.Promises = recovered(everyone, false, check.CutAtSnapshot{})
	s.Hazards = historyHazards()
	return s
}

// etcdSnapshotRestoreControllersStopped: as etcd-snapshot-restore, improved for a
// cluster on which Kubernetes runs. The bump tells clients to list again, but until
// then controllers act on their old caches, and delete healthy pods. So they are
// stopped first, and started when the API server has answered for a few seconds.
func etcdSnapshotRestoreControllersStopped() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-controllers-stopped"
	s.Summary = "as etcd-snapshot-restore, improved: Kubernetes' controllers are stopped until the restored cluster serves"
	s.Labels = append(s.Labels, "kubernetes")
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", StopControllers: true}
	s.Sized = smaller("as etcd-snapshot-restore-controllers-stopped, with its only host lost", recovery.EtcdSnapshotRestore{StopControllers: true})
	s.Promises = append(s.Promises, check.ComponentsRunning{})
	s.OnKubernetes = []harness.Check{check.PodsUndisturbed{}, check.InformersCurrent{}}
	return s
}

// etcdSnapshotRestoreAPIServersStopped: as etcd-snapshot-restore, in the order of Kubernetes' documentation.
func etcdSnapshotRestoreAPIServersStopped() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-api-servers-stopped"
	s.Labels = append(s.Labels, "kubernetes")
	s.Summary = "as etcd-snapshot-restore, in Kubernetes' order: stop the API servers, restore, start them, restart the controllers"
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", StopAPIServers: true}
	s.Sized = smaller("as etcd-snapshot-restore-api-servers-stopped, with its only host lost", recovery.EtcdSnapshotRestore{StopAPIServers: true})
	s.Promises = append(s.Promises, check.ComponentsRunning{})
	s.LeftOut = []string{"the restart of the kubelets, which Kubernetes also recommends: the drill's nodes keep their caches"}
	return s
}

// etcdSnapshotRestoreAuth: as etcd-snapshot-restore, with etcd's own
// authentication, and a client that logged in by name and password before the
// disaster. Users and roles are in the snapshot. Tokens are not, and those that
// were given before carry an index of the old log.
//
// The guide is silent about both: what new hosts need (the authority's key, a
// certificate of the user root for etcdctl) is done as RKE does it.
func etcdSnapshotRestoreAuth() harness.Scenario {
	s := etcdSnapshotRestore()
	s.VariantOf = s.Name
	s.Name = "etcd-snapshot-restore-auth"
	s.Summary = "as etcd-snapshot-restore, with authentication: checks users, roles and old tokens"
	s.Labels = append(s.Labels, "auth")
	s.Given.TLS = etcdTLS
	s.Given.Auth = true
	s.Backups.Bucket = "etcd-backups"
	s.Backups.Bundle = "pki.bundle.tar.gz"
	s.Recover = recovery.EtcdSnapshotRestore{Survivor: "m1", TLS: true}
	s.Sized = smaller("as etcd-snapshot-restore with its only host lost, and with authentication", recovery.EtcdSnapshotRestore{TLS: true})
	s.Promises = append(s.Promises, check.UsersBind{})
	s.Hazards = append(s.Hazards, check.OldTokensWork{})
	s.StandIns = []string{
		"the long log of an old cluster: 6,400 entries that change nothing, before the first client comes",
		"an authority that gives new hosts their certificates: its key, in a bundle beside the backups",
	}
	return s
}

// etcdTLS is where the hosts have their certificates; etcdctl shows another one
// than etcd.
var etcdTLS = harness.TLSFiles{
	CA: "/etc/etcd/pki/ca.crt", CAKey: "/etc/etcd/pki/ca.key",
	Cert: "/etc/etcd/pki/server.crt", Key: "/etc/etcd/pki/server.key",
	PeerCert: "/etc/etcd/pki/peer.crt", PeerKey: "/etc/etcd/pki/peer.key",
	ClientCert: "/etc/etcd/pki/root.crt", ClientKey: "/etc/etcd/pki/root.key",
}

// etcdMemberReplace: one of three hosts is off for good, its disk intact, and the
// others keep quorum. The lost member is removed, and a new one joins as a learner on
// a host of another name and address.
//
// So the lost one can come back: somebody powers it on again. It was removed, and the
// others tell it so.
func etcdMemberReplace() harness.Scenario {
	source := harness.Source{Document: "etcd operations guide: runtime reconfiguration", Section: "replace a failed machine"}
	return harness.Scenario{
		Name:     "etcd-member-replace",
		Source:   source,
		Summary:  "one of three hosts off for good; remove its member, add a learner on a new host, promote it; the old one comes back",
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

// replacedBeside is what a replacement of the member on m3 by one on a host of another
// name promises, of that many members. Somebody else may give the new host the old one's name.
func replacedBeside(members int) []harness.Check {
	names := slices.DeleteFunc(harness.HostNames(1, members+1), func(name string) bool { return name == "m3" })
	return append(quorumKept(check.MembersAre{Who: harness.Hosts(names...), Or: harness.Everyone}), check.DeadStayOut{})
}

// replaced is what a replacement of the member on m3 under its old name promises. Host
// and disk are gone, and its address is taken: nothing can come back.
func replaced() []harness.Check {
	return append(quorumKept(everyone), check.MemberReplaced{Host: "m3"})
}

// carelessRestores are mistakes in restoring a snapshot.
func carelessRestores() []Control {
	return []Control{
		{Name: "different-snapshot-on-one-member", Summary: "m3 is restored from an older backup than the others, and nobody compares",
			Catches: "replicas-agree", Containers: true,
			Scenario: withMistakes(etcdSnapshotRestore(),
				after("fetch the snapshot to every host", harness.Step{Name: "fetch another snapshot to m3", On: harness.Hosts("m3"),
					Do: harness.FetchBackup{To: "/root/snapshot.db", Back: 1}}),
				skip("compare the snapshot's hash on every host"))},
		{Name: "older-snapshot", Summary: "every member is restored from the backup before the newest",
			Catches: "cut-at-snapshot",
			Scenario: withMistakes(etcdSnapshotRestore(),
				instead("fetch the snapshot to every host", harness.FetchBackup{To: "/root/snapshot.db", Back: 1}))},
		{Name: "old-token-and-old-disk", Summary: "m2 and m3 are restored with the old token, m1 starts from its old disk",
			Catches: "cluster-id", Containers: true,
			Scenario: hurried(withMistakes(etcdSnapshotRestore(),
				skip("move the old data of m1 aside"),
				on("restore the snapshot on every host", harness.AllBut("m1")),
				rewrite("restore the snapshot on every host", "{{token}}-restored", "{{token}}"),
				rewrite("start etcd on every host", "(token) `-restored`", "(token)")), 20*time.Second)},
		{Name: "restored-without-bump", Summary: "the revisions are not bumped and marked compacted",
			Catches: "watcher-informed",
			Scenario: withMistakes(etcdSnapshotRestore(),
				rewrite("restore the snapshot on every host", " \\\n  --bump-revision 1000000000 --mark-compacted", ""))},
		{Name: "revisions-handed-out-again", Summary: "as restored-without-bump: lost revisions are handed out a second time",
			Catches: "revisions-unique",
			Scenario: withMistakes(etcdSnapshotRestore(),
				rewrite("restore the snapshot on every host", " \\\n  --bump-revision 1000000000 --mark-compacted", ""))},
		{Name: "lease-times-started-anew", Summary: "a restore as etcd documents it: the TTLs of leases are reset",
			Catches:  "lease-terms-kept",
			Scenario: strictly(etcdSnapshotRestore())},
		{Name: "backup-job-died", Summary: "the backup job stopped silently, and its last backup is restored as documented",
			Catches:  "loss-within-policy",
			Scenario: died(etcdSnapshotRestore(), 2)},
		{Name: "alarm-carried-over", Summary: "NOSPACE is raised before the last backup, and the restored cluster has it under the ID of a member that no longer exists",
			// What waits for health waits for ever, and writes are refused.
			Catches: "no-alarms", Containers: true,
			Scenario: withMistakes(alarmed(etcdSnapshotRestore()), once("wait until every member is healthy"))},
		{Name: "api-servers-left-stopped", Summary: "the API servers are stopped for the restore, and never started",
			Catches: "components-running", Says: "left kube-apiserver stopped", Scenario: withMistakes(etcdSnapshotRestoreAPIServersStopped(), skip("start the API servers"))},
		{Name: "old-tokens-hang", Summary: "a restore as etcd documents it: clients with an old token hang",
			Catches:  "old-tokens-work",
			Scenario: strictly(etcdSnapshotRestoreAuth())},
		{Name: "authentication-left-disabled", Summary: "authentication is disabled after the restore, as for a quick look, and stays so",
			Catches: "users-bind",
			Scenario: withMistakes(etcdSnapshotRestoreAuth(),
				after("wait until every member is healthy", harness.Step{Name: "disable authentication", On: harness.Hosts("m1"),
					Do: harness.Script(`{{etcdctl "m1"}} auth disable`)}))},
		{Name: "restored-and-not-started", Summary: "the data directories are ready and nobody starts etcd",
			Catches: "service-restored",
			Scenario: withMistakes(etcdSnapshotRestore(), skip("start etcd on every host"),
				inVain("wait until every member is healthy"))},
	}
}

// carelessReplacements are mistakes in replacing one member.
func carelessReplacements() []Control {
	return []Control{
		{Name: "replacement-never-promoted", Summary: "the new member on m4 stays a learner",
			Catches: "members-are",
			Scenario: withMistakes(etcdMemberReplace(), skip("promote the learner on m4"),
				once("wait until every member is healthy"))},
		{Name: "lost-member-not-removed", Summary: "the lost member of m3 is left in the list, and etcd refuses to add a member to an unhealthy cluster",
			Catches: "procedure-completed", Says: "(add the new member)", Containers: true,
			Scenario: withMistakes(etcdMemberReplace(), skip("remove the lost member"),
				inVain("add the new member", connected))},
		{Name: "lost-member-left-listed", Summary: "the lost member is not removed and etcd's check is off: the new member joins beside the lost member of m3, which serves again when it comes back",
			Catches: "dead-stay-out",
			// Wait for the restart, because the old etcd keeps serving for a few seconds. It could add the member
			// and exit before it answers, and then every retry would be refused.
			Scenario: withMistakes(etcdMemberReplace(), skip("remove the lost member"),
				after("order a new host", harness.Step{Name: "switch off the strict reconfiguration check", On: harness.Hosts("m1"), Do: harness.Script(
					"cat > /root/etcd.yaml <<'EOF'\n{{manifest name `strict-reconfig-check=false`}}EOF\nold=$(pidof etcd)\nmv /root/etcd.yaml " + harness.ManifestPath +
						"\nwhile [ \"$(pidof etcd)\" = \"$old\" ]; do sleep 0.2; done")}),
				rewrite("add the new member", `etcdctl "m1" "m2"`, `etcdctl "m1"`),
				rewrite("start etcd on m4", `"m1" "m2" "m4"`, `"m1" "m2" "m3" "m4"`))},
		{Name: "quorum-lost-in-a-replacement", Summary: "when the lost member is removed, etcd on m2 is stopped as well, and started again after a while",
			Catches: "no-outage-beyond-election",
			// Wait for etcd to exit, because it serves for a few more seconds during its shutdown.
			Scenario: hurried(withMistakes(dcosPodReplace(), after("remove the lost member", harness.Step{Name: "stop etcd on m2 for a while", On: harness.Hosts("m2"),
				Do: harness.Script("mkdir -p /root && mv " + harness.ManifestPath + " /root/etcd.yaml\n" +
					"while pidof etcd; do sleep 0.2; done\nsleep 20\nmv /root/etcd.yaml " + harness.ManifestPath)})), 90*time.Second)},
		{Name: "outage-too-long", Summary: "the outage of a sound restore may last only a tenth of a second",
			Catches: "outage-within-limit", Scenario: withinOutage(etcdSnapshotRestore(), 100*time.Millisecond)},
		{Name: "wrong-member-removed", Summary: "the member of m2, which is fine, is to be removed instead of that of m3, and etcd refuses",
			Catches: "procedure-completed", Says: "(remove the lost member)",
			Scenario: withMistakes(etcdMemberReplace(), misread("find the member on m3", "m3, ", "m2, "),
				inVain("remove the lost member", connected))},
		{Name: "replacement-not-started", Summary: "m3 is added as a voter and never started",
			Catches: "members-are",
			Scenario: withMistakes(dcosPodReplace(), skip("start etcd on m3"),
				inVain("wait until every member is healthy"))},
		{Name: "replacement-as-a-new-cluster", Summary: "the new member on m3 is started with --initial-cluster-state=new",
			Catches: "procedure-completed", Says: "(wait until every member is healthy)",
			Scenario: withMistakes(dcosPodReplace(),
				rewrite("start etcd on m3", "initial-cluster-state=existing", "initial-cluster-state=new"),
				once("wait until every member is healthy"))},
		{Name: "replacement-knows-one-member", Summary: "the new member on m3 is started with itself as the only one it knows",
			Catches: "procedure-completed", Says: "(wait until every member is healthy)",
			Scenario: withMistakes(dcosPodReplace(),
				rewrite("start etcd on m3", `(cluster "m1" "m2" "m3")`, `(cluster "m3")`),
				inVain("wait until every member is healthy", crashLoop("m3")))},
	}
}
