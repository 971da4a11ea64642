// Package pods makes hosts out of pods on a Kubernetes cluster of the user's.
//
// A host is a pod with a PersistentVolumeClaim at /var/lib. The pod lives as long as the drill, because only so a host
// keeps its IP address: power off ends all processes but the first (see Main), and a destroyed host's disk is emptied.
// The agent is started by an exec, and its session is that exec's streams. Another exec carries the connections of the
// clients outside the cluster to the host's etcd.
//
// Each drill has a Job, which owns everything else. Its pod ends when it does not hear from the harness any more. Then
// Kubernetes removes the Job, and with it all that it owns: nothing has to be swept.
//
// It is apart because only this package runs drills on a Kubernetes cluster.
package pods
