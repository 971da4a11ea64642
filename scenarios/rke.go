package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// rkeRestoreNewNodes: every etcd host has failed, and stays off with its disk. New
// nodes with other names are restored from the snapshot and the bundle of
// certificates in S3. Their addresses are new, so the cluster ID is, although the
// token is RKE's: the old nodes, if they come back, cannot reach into it.
//
// That the components are told is promised, and so chance must not have it that nothing
// was written after the snapshot: they would have nothing to be told.
func rkeRestoreNewNodes() harness.Scenario {
	return harness.Scenario{
		Name:     "rke-restore-new-nodes",
		Source:   harness.Source{Document: "rke-ha-restore.md", Section: "Restoration Outline, new nodes"},
		Summary:  "every host off for good; new nodes, snapshot and certificates pulled from S3, restore, restart the components",
		Labels:   []string{"rke", "snapshot", "quorum-loss", "host-loss", "s3"},
		Given:    harness.ClusterSpec{Members: 3, Token: recovery.RkeToken, TLS: rkeTLS},
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second, Age: time.Second / 2, Bucket: "rke-etcd-snapshots", Bundle: "pki.bundle.tar.gz"},
		Break:    []harness.Fault{fault.PowerOff{Who: harness.Everyone}},
		Premises: []harness.Check{check.HostsWereOff{Who: harness.Everyone}, check.WritesWereAcknowledged{}},
		Recover:  recovery.RkeRestore{NewNodes: true},
		Promises: rkeOnNewNodes(3),
		Sized: func(s *harness.Scenario, nodes int) {
			s.Promises = rkeOnNewNodes(nodes)
			expendable(s, nodes)
		},
		Hazards: []harness.Check{check.RevisionsUnique{}, check.WatcherInformed{}, check.LeaseTermsKept{}, check.DeadStayOut{}},
		StandIns: []string{
			"s3cmd, and the nodes' access to S3: the files come through the operator's session",
			"rke etcd snapshot-restore and rke up: the commands that they run on the nodes",
			"the certificates in the bundle that RKE extracts: its authority, which makes them for each node anew",
		},
		LeftOut: []string{
			"2, the warning to back up the current cluster: no node of it is up",
			"2, steps 1 to 4, rancher-cluster.yml: it would name these nodes",
		},
		Within: 60 * time.Second,
	}
}

// rkeOnNewNodes returns the promises where new nodes replace as many old ones.
func rkeOnNewNodes(n int) []harness.Check {
	return recovered(check.MembersAre{Who: harness.Hosts(harness.HostNames(n+1, n)...)}, false, check.CutAtSnapshot{}, check.CachesFresh{})
}

// rkeRestoreCleanedNodes: the data on every node is ruined, the nodes are there.
// They are cleaned as the document says and used again, so that with RKE's fixed
// token the restored cluster has the old one's ID, and its members have theirs.
func rkeRestoreCleanedNodes() harness.Scenario {
	s := rkeRestoreNewNodes()
	s.Name = "rke-restore-cleaned-nodes"
	s.Source.Section = "Restoration Outline, existing nodes"
	s.Summary = "data ruined on every node; snapshot and certificates pulled from S3, the nodes cleaned, restore, restart the components"
	s.Labels = []string{"rke", "snapshot", "quorum-loss", "s3"}
	s.Break = []harness.Fault{fault.RuinData{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.EtcdDied{Who: harness.Everyone}, check.WritesWereAcknowledged{}}
	s.LeftOut = []string{
		"1, docker volume rm of all that docker volume ls lists: a node has no volume but etcd's data directory",
		"2, the warning to back up the current cluster: its data is ruined on every node",
		"2, steps 1 to 4, rancher-cluster.yml: it names these nodes",
	}
	s.Recover = recovery.RkeRestore{}
	s.Promises = recovered(everyone, true, check.CutAtSnapshot{}, check.CachesFresh{})
	s.Sized = expendable
	s.Hazards = []harness.Check{check.RevisionsUnique{}, check.WatcherInformed{}, check.LeaseTermsKept{}} // no node is left out
	return s
}

// rkeTLS is where RKE keeps certificates on a node. Members use one for clients
// and peers alike.
var rkeTLS = harness.TLSFiles{
	CA: "/etc/kubernetes/ssl/kube-ca.pem", CAKey: "/etc/kubernetes/ssl/kube-ca-key.pem",
	Cert: "/etc/kubernetes/ssl/kube-etcd.pem", Key: "/etc/kubernetes/ssl/kube-etcd-key.pem",
	PeerCert: "/etc/kubernetes/ssl/kube-etcd.pem", PeerKey: "/etc/kubernetes/ssl/kube-etcd-key.pem",
}

// carelessRke are mistakes in RKE's procedure.
func carelessRke() []Control {
	return []Control{
		{Name: "rke-different-snapshot", Summary: "m6 is restored from an older snapshot than the others, and nobody compares",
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
		{Name: "rke-components-not-restarted", Summary: "step 7 is left out: the components go on from the revision that they saw last",
			Catches:  "caches-fresh",
			Scenario: withMistakes(rkeRestoreCleanedNodes(), skip("restart the components"))},
		{Name: "rke-node-not-cleaned", Summary: "m3 is not cleaned, and the old data is in the way of the restore",
			Catches: "procedure-completed", Says: "(restore the snapshot on every node)",
			Scenario: withMistakes(rkeRestoreCleanedNodes(), on("clean the nodes", harness.AllBut("m3")))},
		{Name: "rke-without-certificates", Summary: "the bundle is not extracted on m6, whose etcd finds no certificates",
			Catches: "procedure-completed", Says: "(wait until every member is healthy)",
			Scenario: withMistakes(rkeRestoreNewNodes(), on("make the nodes' certificates with the bundle's authority", harness.Hosts("m4", "m5")),
				inVain("wait until every member is healthy", crashLoop("m6")))},
		{Name: "rke-older-snapshot", Summary: "every node is restored from the snapshot before the latest",
			Catches:  "cut-at-snapshot",
			Scenario: withMistakes(rkeRestoreCleanedNodes(), instead("pull the snapshot to every node", harness.FetchBackup{To: "/opt/rke/etcd-snapshots/snapshot.db", Back: 1}))},
	}
}
