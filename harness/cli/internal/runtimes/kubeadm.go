package runtimes

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var minorOfKubernetes = lazyregexp.New(`^v?1\.(\d+)\.`)

// FitsKubeadm returns an error if the Kubernetes nodes do not support this kubeadm version, or if it is incompatible with their
// etcd. An unknown version is accepted.
//
// Up to 1.33, kubeadm passes etcd two --experimental-* flags that etcd 3.7 removed. From 1.36 on, it passes their replacements,
// which were added in etcd 3.6. Versions 1.34 and 1.35 choose the flags from the tag of the etcd image, which firedrill sets on
// the nodes (getEtcdCommand in cmd/kubeadm/app/phases/etcd/local.go of each version).
//
// From 1.38 on the kubelet needs the call RuntimeConfig, which came with containerd 2 (KEP-4033). Debian 12 has containerd 1.6.
func (o Options) FitsKubeadm(version string) error {
	kubeadm := numberIn(minorOfKubernetes, version)
	etcd := o.etcdMinor()
	switch {
	case kubeadm == 0:
	case kubeadm < 31:
		return hint.Add(fmt.Errorf("the nodes require Kubernetes 1.31 or later, got %s", version), "pass a later version, or omit --kubernetes")
	case kubeadm >= 38 && o.BaseImage == "" && !o.hasDockerfile():
		return hint.Add(fmt.Errorf("the nodes cannot run Kubernetes %s, because it requires containerd 2, and Debian provides containerd 1", version),
			"select Kubernetes 1.37 or earlier with --kubernetes-version, or an image that has containerd 2 with --base-image")
	case kubeadm <= 33 && etcd >= 7:
		return hint.Add(fmt.Errorf("the nodes cannot run Kubernetes %s with etcd 3.%d, "+
			"because this kubeadm sets --experimental-* flags that etcd 3.7 removed", version, etcd),
			"select etcd 3.5 or 3.6 with --etcd-version, or Kubernetes 1.34 or later with --kubernetes-version")
	case kubeadm >= 36 && etcd > 0 && etcd < 6:
		return hint.Add(fmt.Errorf("the nodes cannot run Kubernetes %s with etcd 3.%d, because this kubeadm sets flags that were added in etcd 3.6", version, etcd),
			"select Kubernetes 1.31 to 1.35 with --kubernetes-version, or etcd 3.6 or later with --etcd-version")
	}
	return nil
}
