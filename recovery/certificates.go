package recovery

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// KubeadmCertificates names a section of the page kubeadm-certs in Kubernetes' documentation.
func KubeadmCertificates(section string) harness.Source {
	return harness.Source{Document: "Kubernetes: Certificate Management with kubeadm", Section: section}
}

// KubeadmRenew renews the certificates on every control plane node with the existing CA, and restarts the static Pods.
type KubeadmRenew struct{}

// Steps renew everywhere before they restart anything, because a member cannot reach peers whose certificates have expired.
func (KubeadmRenew) Steps(hosts []string) ([]harness.Step, error) {
	const bundle = "/root/pki.bundle.tar.gz"
	renewal := KubeadmCertificates("manual certificate renewal")
	all := harness.Everyone
	return slices.Concat([]harness.Step{
		{Name: "check the expiration", From: KubeadmCertificates("check certificate expiration"), On: harness.Hosts(hosts[0]),
			Do:  harness.Script("etcdctl --endpoints={{peer name}} --cacert=/etc/kubernetes/pki/etcd/ca.crt --command-timeout=1s endpoint status || true"),
			Why: "simulates kubeadm certs check-expiration: etcdctl fails, and prints when the member's certificate expired"},
		{Name: "bring the authority's key to every node", On: all, AtOnce: true, Do: harness.FetchBundle{To: bundle},
			Why: "kubeadm reads the CA key from /etc/kubernetes/pki; in the drill, the key is in a bundle stored with the backups"},
		{Name: "renew the certificates on every node", From: renewal, On: all, AtOnce: true, Do: harness.Certify{Bundle: bundle},
			Why: "simulates kubeadm certs renew all"},
	}, stop(all, "every node", renewal), []harness.Step{
		{Name: "start etcd on every node", From: renewal, On: all, AtOnce: true, Do: startEtcd},
		allHealthy(hosts, renewal),
		{Name: "restart the components", From: renewal, Do: harness.RestartComponents{},
			Why: "simulates moving the other static Pods' manifests away and back"},
	}), nil
}
