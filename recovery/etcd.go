package recovery

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// EtcdSnapshotRestore is the procedure of etcd's own documentation: one
// snapshot, restored on every member into a new logical cluster. Once every host
// has it, the one that survives is stopped and its data moved aside, so that
// nothing of the old cluster serves beside the new one.
type EtcdSnapshotRestore struct {
	// Survivor is the host that is still there; the others are ordered anew under
	// their old names. "": none is.
	Survivor string
	// TLS: the cluster has certificates, and the site a bundle that new hosts' are
	// made with.
	TLS bool
	// NoBump restores without --bump-revision and --mark-compacted, so that revisions
	// are handed out again.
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

// Steps generalises to any number of members of which one is lost at least.
func (p EtcdSnapshotRestore) Steps(hosts []string) ([]harness.Step, error) {
	if p.Survivor != "" && !slices.Contains(hosts, p.Survivor) {
		return nil, fmt.Errorf("the survivor %s is not one of the hosts %v", p.Survivor, hosts)
	}
	lost := without(hosts, p.Survivor)
	if len(lost) == 0 {
		return nil, fmt.Errorf("with %s as the only host nothing is lost and nothing is to be restored", p.Survivor)
	}
	gone := "machine and disk of the others are gone; new ones take their names"
	if p.Survivor == "" {
		gone = "machines and disks are gone; new ones take their names"
	}
	var stop, start []harness.Step
	if p.StopControllers {
		stop = []harness.Step{{Name: "stop the controllers", Do: harness.StopControllers{},
			Why: "with stale caches they would delete healthy pods after the restore"}}
		start = []harness.Step{{Name: "start the controllers", Do: harness.StartControllers{After: harness.ControllersWait},
			Why: "by then the API server lists the restored objects, and other clients have been notified"}}
	}
	if p.StopAPIServers {
		from := harness.Source{Document: "Operating etcd clusters for Kubernetes", Section: "restoring an etcd cluster"}
		stop = []harness.Step{{Name: "stop the API servers", From: from, Do: apiServers("stop")}}
		start = []harness.Step{{Name: "start the API servers", From: from, Do: apiServers("start")},
			{Name: "stop the controllers", From: from, Do: harness.StopControllers{}, Why: "they are restarted, because their caches are stale"},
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
			Why: "the new members serve at the addresses of the old ones; clients reconnect"},
	}, start), nil
}

// apiServers is an Action at the desk: "stop" or "start" kube-apiserver.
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

// setAside ends what is left of the old cluster, and keeps its data.
func (p EtcdSnapshotRestore) setAside() []harness.Step {
	if p.Survivor == "" {
		return nil
	}
	survivor := harness.Hosts(p.Survivor)
	return []harness.Step{
		{Name: "stop etcd on " + p.Survivor, On: survivor, Do: stopEtcd,
			Why: "an old member takes no part in the restore, and clients could still reach it"},
		{Name: "wait until etcd has stopped on " + p.Survivor, On: survivor, Await: true, Do: etcdIsStopped,
			Why: "its data directory is moved next"},
		{Name: "move the old data of " + p.Survivor + " aside", On: survivor, Do: moveDataAside,
			Why: "kept, not removed: until the restore is proven it is the last copy of the writes after the snapshot"},
	}
}

// certify gives new hosts certificates of the cluster's authority.
func (p EtcdSnapshotRestore) certify(hosts []string) []harness.Step {
	if !p.TLS {
		return nil
	}
	return []harness.Step{
		{Name: "fetch the bundle of certificates to the new hosts", On: harness.Hosts(hosts...), AtOnce: true,
			Do:  harness.FetchBundle{To: bundlePath},
			Why: "the members accept only certificates from their CA, which is kept beside the backups"},
		{Name: "make the new hosts' certificates", On: harness.Hosts(hosts...), AtOnce: true,
			Do:  harness.Certify{Bundle: bundlePath},
			Why: "for etcd, and for an operator's etcdctl, whose certificate is that of the user root"},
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
