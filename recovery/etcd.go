package recovery

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// EtcdSnapshotRestore is etcd's documented procedure: it restores one snapshot on every member of a new logical cluster. Once
// every host has the snapshot, the survivor is stopped and its data is moved aside, so that clients cannot reach the old cluster.
type EtcdSnapshotRestore struct {
	// Survivor is the remaining host, or empty if there is none. The other hosts are re-created with their old names.
	Survivor string
	// TLS issues certificates for the new hosts from the CA bundle that is stored with the backups.
	TLS bool
	// NoBump restores without --bump-revision and --mark-compacted, so revisions are reused.
	NoBump bool
	// StopControllers stops Kubernetes' controllers before anything else, and starts
	// them when the API server has answered for a few seconds.
	StopControllers bool
	// StopAPIServers follows the order of Kubernetes' documentation instead.
	StopAPIServers bool
}

const (
	etcdRecovery = "etcd operations guide: disaster recovery"
	snapshotPath = "/root/snapshot.db"
	bundlePath   = "/root/pki.bundle.tar.gz"
)

func etcdGuide(section string) harness.Source {
	return harness.Source{Document: etcdRecovery, Section: section}
}

// Steps returns the steps for any number of members. At least one member must be lost.
func (p EtcdSnapshotRestore) Steps(hosts []string) ([]harness.Step, error) {
	if p.Survivor != "" && !slices.Contains(hosts, p.Survivor) {
		return nil, fmt.Errorf("the survivor %s is not one of the hosts %v", p.Survivor, hosts)
	}
	lost := without(hosts, p.Survivor)
	if len(lost) == 0 {
		return nil, fmt.Errorf("the survivor %s is the only host, so there is nothing to restore", p.Survivor)
	}
	gone := "the other hosts and their disks were destroyed; the new hosts reuse their names"
	if p.Survivor == "" {
		gone = "all hosts and their disks were destroyed; the new hosts reuse their names"
	}
	var stop, start []harness.Step
	if p.StopControllers {
		stop = []harness.Step{{Name: "stop the controllers", Do: harness.StopControllers{},
			Why: "controllers with stale caches would delete healthy pods after the restore"}}
		start = []harness.Step{{Name: "start the controllers", Do: harness.StartControllers{After: harness.ControllersWait},
			Why: "by then the API server lists the restored objects, and other clients have been notified"}}
	}
	if p.StopAPIServers {
		from := harness.Source{Document: "Operating etcd clusters for Kubernetes", Section: "restoring an etcd cluster"}
		stop = []harness.Step{{Name: "stop the API servers", From: from, Do: apiServers("stop")}}
		start = []harness.Step{{Name: "start the API servers", From: from, Do: apiServers("start")},
			{Name: "stop the controllers", From: from, Do: harness.StopControllers{}, Why: "the controllers are restarted because their caches are stale"},
			{Name: "start the controllers", From: from, Do: harness.StartControllers{}}}
	}
	return slices.Concat(stop, []harness.Step{
		{Name: "order new hosts", Do: harness.NewHosts{Names: lost}, Why: gone},
		{Name: "fetch the snapshot to every host", From: etcdGuide("restoring a cluster"), On: harness.Everyone, AtOnce: true,
			Do: harness.FetchBackup{To: snapshotPath}, Completes: harness.Fetch,
			Why: "done before anything is stopped or moved, in case no backup is intact"},
	}, p.certify(lost), p.sameSnapshot(hosts), p.setAside(), p.restore(hosts), []harness.Step{
		{Name: "wait until every member is healthy", From: etcdGuide("restoring a cluster"), On: harness.Hosts(hosts[0]), Await: true,
			Do: healthy(hosts...)},
		{Name: "point clients at the new cluster", Do: harness.Announce{Hosts: hosts},
			Why: "the new members use the old addresses, so clients reconnect"},
	}, start), nil
}

// apiServers is an Action that stops or starts kube-apiserver. Its value is "stop" or "start".
type apiServers string

func (a apiServers) String() string { return "firedrill " + string(a) + "-api-servers" }

// apiServerSwitch is a Site that starts and stops kube-apiserver.
type apiServerSwitch interface {
	SwitchAPIServer(ctx context.Context, on bool) (string, error)
}

func (a apiServers) Do(ctx context.Context, site harness.Site, _ harness.Host, _ string) (harness.Output, error) {
	of, ok := site.(apiServerSwitch)
	if !ok {
		return harness.Output{}, nil // a site without Kubernetes
	}
	said, err := of.SwitchAPIServer(ctx, a == "start")
	return harness.Output{Stdout: said + "\n"}, err
}

// setAside stops the survivor and moves its data aside.
func (p EtcdSnapshotRestore) setAside() []harness.Step {
	if p.Survivor == "" {
		return nil
	}
	survivor := harness.Hosts(p.Survivor)
	return []harness.Step{
		{Name: "stop etcd on " + p.Survivor, On: survivor, Do: stopEtcd,
			Why: "the old member is not part of the restored cluster, but clients could still reach it"},
		{Name: "wait until etcd has stopped on " + p.Survivor, On: survivor, Await: true, Do: etcdIsStopped,
			Why: "the data directory is moved next"},
		{Name: "move the old data of " + p.Survivor + " aside", On: survivor, Do: moveDataAside,
			Why: "the old data is kept until the restore is verified, because it is the only copy of the writes made after the snapshot"},
	}
}

// certify issues certificates for new hosts from the cluster's CA.
func (p EtcdSnapshotRestore) certify(hosts []string) []harness.Step {
	if !p.TLS {
		return nil
	}
	return []harness.Step{
		{Name: "fetch the bundle of certificates to the new hosts", On: harness.Hosts(hosts...), AtOnce: true,
			Do:  harness.FetchBundle{To: bundlePath},
			Why: "the members accept only certificates from their CA, which is stored with the backups"},
		{Name: "make the new hosts' certificates", On: harness.Hosts(hosts...), AtOnce: true,
			Do:  harness.Certify{Bundle: bundlePath},
			Why: "etcd needs certificates, and etcdctl needs a client certificate for the root user"},
	}
}

func (p EtcdSnapshotRestore) sameSnapshot(hosts []string) []harness.Step {
	status := "etcdutl snapshot status " + snapshotPath + " --write-out=json"
	return []harness.Step{
		{Name: "read the snapshot's hash on " + hosts[0], From: etcdGuide("restoring a cluster"), On: harness.Hosts(hosts[0]),
			Do:     harness.Script(status),
			Learns: []harness.Fact{{Name: "snapshot's hash", Pattern: `"hash":(\d+)`}},
			Why:    "all members should be restored from the same snapshot"},
		{Name: "compare the snapshot's hash on every host", From: etcdGuide("restoring a cluster"), On: harness.Everyone, AtOnce: true,
			Do: harness.Script(`status=$(` + status + `) && echo "$status" &&
case "$status" in *'"hash":{{known "snapshot's hash"}},'*) ;; *) echo "this is a different snapshot"; exit 1 ;; esac`),
			Why: "members that are restored from different snapshots look healthy, but never converge"},
	}
}

func (p EtcdSnapshotRestore) restore(hosts []string) []harness.Step {
	initial := clusterOf(hosts)
	section := "restoring a cluster; restoring with revision bump"
	bump := []string{"\\\n  --bump-revision 1000000000 --mark-compacted"}
	if p.NoBump {
		section = "restoring a cluster"
		bump = nil
	}
	return []harness.Step{
		{Name: "restore the snapshot on every host", From: etcdGuide(section),
			On: harness.Everyone, AtOnce: true, Replaces: true, Completes: harness.Restore,
			Do: restoreSnapshot(snapshotPath, initial, "{{token}}-restored", bump...)},
		{Name: "start etcd on every host", From: etcdGuide("restoring a cluster"), On: harness.Everyone,
			Do: startWith("", "initial-cluster="+initial, "initial-cluster-token={{token}}-restored", "initial-cluster-state=new")},
	}
}

// clusterOf is the --initial-cluster of these hosts, as a template.
func clusterOf(hosts []string) string { return "{{cluster " + quoted(hosts) + "}}" }

func quoted(hosts []string) string { return `"` + strings.Join(hosts, `" "`) + `"` }

// without returns the hosts except these.
func without(hosts []string, these ...string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return slices.Contains(these, h) })
}
