// Package kubernetes runs a real Kubernetes control plane on the cluster of a drill, and records what it makes of the
// disaster and of the recovery.
// This package is for firedrill's own use.
//
// kube-apiserver, kube-controller-manager and kube-scheduler are processes on this machine. Nodes and their kubelets
// are played by a client: a pod that is bound to a node runs, and one that is deleted ends. Clients create, change and
// delete objects before the strike, and informers are compared with etcd until the end. Which controller deleted which
// pod is in the API server's audit log.
package kubernetes
