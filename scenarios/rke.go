package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// rkeRestoreNewNodes powers off every host and leaves the disks intact. New nodes are restored from the snapshot and the
// certificate bundle in S3. Their new addresses change the cluster ID despite RKE's fixed token, so the old nodes cannot interfere
// if they return.
//
// CachesFresh verifies that the clients' watch caches do not keep writes that the restore has discarded. To ensure that such writes
// exist, Backups.Age leaves time between the last snapshot and the fault.
func rkeRestoreNewNodes() harness.Scenario {
	return harness.Scenario{
		Name:     "rke-restore-new-nodes",
		Source:   harness.Source{Document: "Rancher: Restoring Backups—High Availability Installs", Section: "Restoration Outline, new nodes"},
		Summary:  "every host permanently down; pull the snapshot and certificates from S3 to new nodes, restore, restart the components",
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
			adjustForSmallCluster(s, nodes)
		},
		Hazards: []harness.Check{check.RevisionsUnique{}, check.WatcherInformed{}, check.LeaseTermsKept{}, check.DeadStayOut{}},
		StandIns: []string{
			"s3cmd and the nodes' access to S3: replaced by copying the files through the operator's session",
			"rke etcd snapshot-restore and rke up: replaced by the commands that they run on the nodes",
			"the certificates that RKE extracts from the bundle: replaced by new certificates from the bundle's CA",
		},
		LeftOut: []string{
			"section 2, the warning to back up the current cluster: all of its nodes are down",
			"section 2, steps 1 to 4, editing rancher-cluster.yml: the drill uses the new nodes directly",
		},
		Within: 60 * time.Second,
	}
}

// rkeOnNewNodes returns the required checks for replacing every node with a new node.
func rkeOnNewNodes(n int) []harness.Check {
	newNodes := harness.Hosts(harness.HostNames(n+1, n)...)
	return recoveryChecks(check.MembersAre{Who: newNodes}, newClusterID, check.CutAtSnapshot{}, check.CachesFresh{})
}

// rkeRestoreCleanedNodes destroys the data on every node. The nodes are cleaned as documented and reused. Because RKE's token is
// fixed, the cluster ID and the member IDs are unchanged.
func rkeRestoreCleanedNodes() harness.Scenario {
	s := rkeRestoreNewNodes()
	s.Name = "rke-restore-cleaned-nodes"
	s.Source.Section = "Restoration Outline, existing nodes"
	s.Summary = "data destroyed on every node; pull the snapshot and certificates from S3, clean the nodes, restore, restart the components"
	s.Labels = []string{"rke", "snapshot", "quorum-loss", "s3"}
	s.Break = []harness.Fault{fault.RuinData{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.EtcdDied{Who: harness.Everyone}, check.WritesWereAcknowledged{}}
	s.LeftOut = []string{
		"section 1, removing all Docker volumes: a node's only volume is etcd's data directory",
		"section 2, the warning to back up the current cluster: its data is destroyed on every node",
		"section 2, steps 1 to 4, editing rancher-cluster.yml: the nodes are unchanged",
	}
	s.Recover = recovery.RkeRestore{}
	s.Promises = recoveryChecks(everyone, sameClusterID, check.CutAtSnapshot{}, check.CachesFresh{})
	s.Sized = adjustForSmallCluster
	s.Hazards = []harness.Check{check.RevisionsUnique{}, check.WatcherInformed{}, check.LeaseTermsKept{}} // every node is reused
	return s
}

// rkeTLS holds RKE's certificate paths. A member uses the same certificate for clients and peers.
var rkeTLS = harness.TLSFiles{
	CA: "/etc/kubernetes/ssl/kube-ca.pem", CAKey: "/etc/kubernetes/ssl/kube-ca-key.pem",
	Cert: "/etc/kubernetes/ssl/kube-etcd.pem", Key: "/etc/kubernetes/ssl/kube-etcd-key.pem",
	PeerCert: "/etc/kubernetes/ssl/kube-etcd.pem", PeerKey: "/etc/kubernetes/ssl/kube-etcd-key.pem",
}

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
