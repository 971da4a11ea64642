// Package pods is the runtime that runs each host as a pod in the user's Kubernetes cluster.
//
// A host is a pod with a PersistentVolumeClaim at /var/lib. The pod lives as long as the drill, so that the host keeps its IP
// address: powering off kills all processes except PID 1 (see Main), and destroying a host empties its disk. The host's agent
// is started by a pod exec, and communicates over that exec's streams. A second exec forwards connections from clients outside
// the cluster to the host's etcd.
//
// Each drill has a Job that owns all its other objects. The Job's pod exits when firedrill stops sending heartbeats. Kubernetes
// then deletes the Job and everything that it owns, so no manual cleanup is needed.
//
// The package is separate because only it runs drills on a Kubernetes cluster.
package pods
