package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// K3sRestore names a step for multiple servers on the page etcd-snapshot of K3s's documentation.
func K3sRestore(section string) harness.Source {
	return harness.Source{Document: "K3s: etcd-snapshot", Section: section}
}

// K3sClusterReset is `k3s server --cluster-reset --cluster-reset-restore-path`, on the first server. K3s restores the
// snapshot, runs etcd once with --force-new-cluster and without clients, and lets other servers join as learners (Reset,
// listenClientURLs and join in its pkg/etcd/etcd.go).
type K3sClusterReset struct{}

// Steps follow the document's numbers.
func (K3sClusterReset) Steps(hosts []string) ([]harness.Step, error) {
	if len(hosts) < 3 {
		return nil, fmt.Errorf("the procedure requires at least 3 servers, not %d", len(hosts))
	}
	const snapshot, inK3s = "/root/snapshot.db", "the control plane stops and starts with the k3s process, in which it is embedded"
	first := hosts[0]
	reset := K3sRestore("step 2")
	on := harness.Hosts(first)
	// On the process runtime all hosts share 127.0.0.1 with the user's machine, so port 23790 simulates loopback.
	const private = "{{client name}}0"
	return slices.Concat([]harness.Step{
		{Name: "fetch the snapshot to " + first, On: on, Do: harness.FetchBackup{To: snapshot}, Completes: harness.Fetch,
			Why: "the document assumes that the snapshot is on the first server"},
		{Name: "stop the controllers", From: K3sRestore("step 1"), Do: harness.StopControllers{}, Why: inK3s},
		{Name: "stop the API servers", From: K3sRestore("step 1"), Do: apiServers("stop"), Why: inK3s},
	}, stop(harness.Everyone, "all servers", K3sRestore("step 1")), []harness.Step{
		{Name: "move the data of " + first + " aside", From: reset, On: on, Do: moveDataAside},
		{Name: "restore the snapshot on " + first, From: reset, On: on, Do: restoreSnapshot(snapshot, onlyMember, "''"), Completes: harness.Restore,
			Why: "K3s passes no cluster token to etcd, so the cluster gets a new ID"},
		{Name: "reset the members to " + first, From: reset, On: on, Replaces: true,
			Do:  startWith(first, "force-new-cluster=true", "listen-client-urls="+private),
			Why: "K3s listens only on loopback during the reset; the drill simulates this with a port that clients do not use"},
		{Name: "wait until the members are reset", From: reset, On: on, Await: true, Do: harness.Script("etcdctl --endpoints=" + private + " endpoint health")},
	}, stop(on, first, reset), []harness.Step{
		{Name: "start etcd on " + first + " without the flag", From: K3sRestore("step 3"), On: on, Do: startWith(first)},
		{Name: "wait until " + first + " serves", From: K3sRestore("step 3"), On: on, Await: true, Do: healthy(first)},
		{Name: "restart the components", From: K3sRestore("step 3"), Do: harness.RestartComponents{}, Why: inK3s},
		{Name: "delete the data of the other servers", From: K3sRestore("step 4"), On: harness.AllBut(first), AtOnce: true, Do: wipeData},
	}, growFrom(first, hosts, K3sRestore("step 5")), []harness.Step{
		allHealthy(hosts, K3sRestore("step 5")),
	}), nil
}
