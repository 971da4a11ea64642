// Package kubelet runs etcd as a kubelet runs a static pod. It watches the directory of manifests, starts and stops etcd,
// restarts it with a back-off, and keeps its status and its log.
//
// In a system container, this simulated Kubelet acts only while kubelet.service and containerd.service are running, and it
// serves requests from crictl.
//
// On a Kubernetes node, the real kubelet runs etcd, and a Watcher records etcd's starts and exits.
//
// The package does not depend on the agent's sessions or shell, and has no etcd client: only the drill's clients determine
// whether etcd is available.
package kubelet
