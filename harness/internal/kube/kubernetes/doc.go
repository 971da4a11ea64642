// Package kubernetes runs a real Kubernetes control plane on a drill's etcd cluster, and records how the disaster and the
// recovery affect it.
//
// kube-apiserver, kube-controller-manager and kube-scheduler run as local processes. A client simulates the nodes and their
// kubelets: it marks scheduled pods as running, and removes pods that are being deleted. Other clients create, change and
// delete objects before the fault, and informer caches are compared with etcd until the drill ends. The API server's audit log
// shows which controller deleted which pod.
//
// # Measurements
//
//   - API outage: the time in which no write through kube-apiserver succeeded.
//   - Informers: the time from etcd's return until three caches matched etcd: kube-apiserver's, one that restarts with the
//     controllers, and one that never restarts, like a kubelet's.
//   - Pods: the healthy pods that a controller deleted, according to the audit log. "Unknown" means that no controller acted.
//   - Objects: the objects that are now lost, outdated, back after their deletion, or have a lower `resourceVersion`.
//
// # Limits
//
// Without --cluster, the control plane runs on this machine. The API server has no liveness probe, and survives the loss of
// etcd's hosts.
package kubernetes
