package recovery

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RkeRestore restores an RKE cluster from an externally stored snapshot and certificate bundle. Both are pulled to every node and
// compared before anything is cleaned. The steps then reproduce `rke etcd snapshot-restore` and `rke up`, and restart the
// components (all long-lived clients).
//
// As in RKE, the revision is not bumped and the token is fixed. Revisions are therefore reused, and the cluster ID is unchanged if
// the nodes keep their addresses.
type RkeRestore struct {
	// NewNodes replaces every node with a differently named node. Otherwise the existing nodes are cleaned and reused.
	NewNodes bool
}

// RkeToken is the token of every cluster that RKE creates.
const RkeToken = "etcd-cluster-1"

const (
	rkeSnapshots = "/opt/rke/etcd-snapshots"
	rkeSnapshot  = rkeSnapshots + "/snapshot.db"
	rkeBundle    = rkeSnapshots + "/pki.bundle.tar.gz"
)

func rke(section string) harness.Source {
	return harness.Source{Document: "Rancher: Restoring Backups—High Availability Installs", Section: section}
}

// Steps returns the steps for any number of nodes.
func (p RkeRestore) Steps(hosts []string) ([]harness.Step, error) {
	if len(hosts) == 0 {
		return nil, fmt.Errorf("there is no node to restore")
	}
	nodes := hosts
	var steps []harness.Step
	if p.NewNodes {
		nodes = harness.HostNames(len(hosts)+1, len(hosts))
		steps = append(steps, harness.Step{Name: "create new nodes", From: rke("1, create new nodes"), Do: harness.NewHosts{Names: nodes}})
	}
	all := harness.Hosts(nodes...)
	first := harness.Hosts(nodes[0])
	steps = append(steps, p.pull(all, first)...)
	if p.NewNodes { // new nodes have data only if the procedure is rerun
		steps = append(steps, stopAndWipe(all, rke("2, step 5, rke etcd snapshot-restore"), "the first part of rke etcd snapshot-restore")...)
	} else {
		steps = append(steps, clean(all)...)
	}
	initial := clusterOf(nodes)
	return append(steps,
		harness.Step{Name: "make the nodes' certificates with the bundle's authority", From: rke("2, restore etcd database"), On: all, AtOnce: true,
			Do:  harness.Certify{Bundle: rkeBundle},
			Why: "simulates RKE extracting the bundle, and rke up issuing certificates for the nodes in rancher-cluster.yml"},
		harness.Step{Name: "restore the snapshot on every node", From: rke("2, step 5, rke etcd snapshot-restore"), On: all, Replaces: true, Completes: harness.Restore,
			Do: restoreSnapshot(rkeSnapshot, initial, "{{token}}")},
		harness.Step{Name: "start etcd on every node", From: rke("2, step 6, rke up"), On: all,
			Do: startWith("", "initial-cluster="+initial, "initial-cluster-state=new")},
		harness.Step{Name: "wait until every member is healthy", From: rke("2, step 6, rke up"), On: first, Await: true, Do: healthy(nodes...),
			Why: "RKE polls for 90 s, and requires only one healthy node"},
		harness.Step{Name: "point clients at the nodes", From: rke("2, step 2"), Do: harness.Announce{Hosts: nodes},
			Why: "these are the nodes listed in rancher-cluster.yml"},
		harness.Step{Name: "restart the components", From: rke("2, step 7"), Do: harness.RestartComponents{},
			Why: "simulates docker restart of kube-apiserver, kubelet, kube-controller-manager, kube-scheduler, kube-proxy and the network components"},
	), nil
}

// pull brings snapshot and bundle to every node and compares them there.
func (p RkeRestore) pull(all, first harness.Selector) []harness.Step {
	const sums = "checksums"
	sum := "sha256sum " + rkeSnapshot + " " + rkeBundle
	return []harness.Step{
		{Name: "create the directory of snapshots", From: rke("1, step 2"), On: all, AtOnce: true, Do: harness.Script("mkdir -p " + rkeSnapshots)},
		{Name: "pull the snapshot to every node", From: rke("1, step 3"), On: all, AtOnce: true, Do: harness.FetchBackup{To: rkeSnapshot},
			Why: "simulates s3cmd get, because the nodes have no credentials for the backup store"},
		{Name: "pull the bundle of certificates to every node", From: rke("1, step 4"), On: all, AtOnce: true, Do: harness.FetchBundle{To: rkeBundle}, Completes: harness.Fetch},
		{Name: "compute the checksums of the pulled files", On: first, Do: harness.Script(sum), Learns: []harness.Fact{{Name: sums, Pattern: `(?s)^(.*?)\s*$`}},
			Why: "RKE v0.2 and later compares checksums on all nodes before it cleans anything"},
		{Name: "compare the checksums on every node", On: all, AtOnce: true, Do: harness.Script(`sums=$(` + sum + `) && echo "$sums" &&
if test "$sums" != '{{known "` + sums + `"}}'; then echo "this node has another snapshot or bundle"; exit 1; fi`),
			Why: "members that are restored from different snapshots look healthy, but never converge"},
	}
}

// clean returns the documented steps for cleaning reused nodes.
func clean(all harness.Selector) []harness.Step {
	from := rke("1, use the existing nodes")
	return []harness.Step{
		{Name: "remove the containers", From: from, On: all, AtOnce: true, Do: harness.Script("rm -f " + harness.ManifestPath),
			Why: "simulates docker rm -fv $(docker ps -qa): removing the manifest stops etcd"},
		{Name: "wait until etcd has stopped", On: all, AtOnce: true, Await: true, Do: etcdIsStopped,
			Why: "the data directory is removed next"},
		{Name: "clean the nodes", From: from, On: all, AtOnce: true, Do: harness.Script(`rm -rf /etc/kubernetes/ssl
rm -rf /etc/kubernetes/.tmp
rm -rf ` + harness.DataDir + `
rm -rf /etc/cni
rm -rf /etc/kube-flannel/`),
			Why: "the document cleans the nodes first; like RKE v0.2 and later, the drill pulls and compares the snapshot before it removes anything"},
	}
}
