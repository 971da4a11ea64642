// Package kubernetes runs a real Kubernetes control plane on a drill's etcd cluster, and records how the disaster and the
// recovery affect it. This package is for firedrill's own use.
//
// kube-apiserver, kube-controller-manager and kube-scheduler run as local processes. A client simulates the nodes and their
// kubelets: it marks scheduled pods as running, and removes pods that are being deleted. Other clients create, change and
// delete objects before the fault, and informer caches are compared with etcd until the drill ends. The API server's audit log
// shows which controller deleted which pod.
package kubernetes
