package sections

// hazardWords describes a hazard, because its check is named after the good case.
type hazardWords struct {
	is   string // "present: leases start their time again"
	todo string
}

// hazards are the words for each check that scenarios have among their hazards.
var hazards = map[string]hazardWords{
	"restart-keeps-members": {"a restart removes members", "remove --force-new-cluster from etcd's flags before etcd is started again"},
	// See "Restoring with revision bump" at https://etcd.io/docs/latest/op-guide/recovery/.
	"revisions-unique": {"revisions are handed out twice", "restore with `etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted`, or restart every client that watches or caches keys"},
	"watcher-informed": {"watchers miss changes and are not told", "restore with `etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted`, or restart every client that watches keys"},
	// See "Restoring an etcd cluster" at https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/.
	"caches-fresh":     {"clients keep outdated data", "restart kube-apiserver, and then kube-controller-manager, kube-scheduler and the kubelets"},
	"lease-terms-kept": {"leases start their time again", "expect keys with a lease to stay longer, and revoke a lease by `etcdctl lease revoke ID` if its keys must go"},
	"dead-stay-out":    {"lost hosts do harm when they come back", "before a lost host is powered on again, take it off the network, and remove its etcd manifest and data"},
	"old-tokens-work":  {"clients that were logged in are not answered", "restart the clients that log in with a password, so that they log in again"},
	// Measured with a real control plane: see harness/kubernetes/README.md.
	"pods-undisturbed":   {"Kubernetes deletes healthy pods", "stop kube-controller-manager and kube-scheduler before etcd serves again, and start them a few seconds after kube-apiserver answers"},
	"informers-current":  {"clients of Kubernetes keep outdated data", "restore with `etcdutl snapshot restore --bump-revision 1000000000 --mark-compacted`, because a restart of the control plane does not reach kubelets and operators"},
	"objects-kept":       {"Kubernetes objects are lost or outdated", "apply your manifests again, for example from Git, because changes since the backup are lost"},
	"peer-url-kept":      {"no second member can join", "give `etcdutl snapshot restore` the flags --name, --initial-cluster and --initial-advertise-peer-urls, or run `etcdctl member update ID --peer-urls URL` afterwards"},
	"endpoints-complete": {"clients do not know every member", "give clients the endpoints of all members"},
}
