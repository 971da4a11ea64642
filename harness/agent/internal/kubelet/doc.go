// Package kubelet runs etcd as a kubelet runs a static pod. It watches the directory of manifests, starts and stops etcd,
// restarts it with a back-off, and keeps its status and its log.
//
// On a real host it works only while kubelet.service and containerd.service run, and it answers crictl.
//
// On a real node the real kubelet runs etcd, and a Watcher records that.
//
// It knows no session and no shell, and has no etcd client: only clients can tell whether etcd serves.
package kubelet
