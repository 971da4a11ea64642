// Package realnodes sets up a Kubernetes control plane in system containers with kubeadm, and waits until it works.
//
// The drill waits up to 7 minutes for Kubernetes, because a kubelet backs off for up to 5. It gives up sooner if a program has
// exited twice, or no container has started for 2 minutes. If the runbook has failed or has left etcd without its data, the
// Kubernetes checks are inconclusive.
//
// In a drill, a lost node comes back with its manifests and new certificates, but runs no Pod. Its kubelet starts when the
// recovery restarts it, changes etcd's manifest or moves it back, or 2 s after it has restored the data.
//
// # Differences from the user's nodes
//
//   - Containers have no limits for CPU or memory. kubeadm ignores its preflight checks `SystemVerification`, `NumCPU` and
//     `Swap`.
//   - kube-apiserver writes the drill's audit log instead of the user's, and does not compact etcd. Its manifest does not show
//     that.
//   - If the static Pods include kube-vip, the control plane's endpoint accepts connections only while an API server is ready. If
//     kube-vip's manifest is missing at the end, `components-running` fails.
//   - If the static Pods do not include kube-vip, the control plane's endpoint accepts connections always, like HAProxy.
package realnodes
