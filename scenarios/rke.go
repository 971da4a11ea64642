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
