package layout

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestBuiltInNodesLeaveTheControlPlaneToKubeadm(t *testing.T) {
	g := NewWithT(t)
	c, err := Variant{Nodes: true}.Load("kubeadm", 1, nil)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Members[0].Files).To(ConsistOf(HaveField("Path", "/etc/kubernetes/manifests/etcd.yaml")))
	g.Expect(c.Members[0].ClientURL).To(Equal("https://192.0.2.11:2379"))
	g.Expect(Variant{Nodes: true}.Load("systemd", 1, nil)).Error().To(MatchError(ContainSubstring("under systemd, but m1 runs etcd as etcd.service")))
}

// loadNode reads a node with the built-in etcd, and one more static Pod with this container.
func loadNode(t *testing.T, container string) (*Cluster, error) {
	t.Helper()
	builtin, err := Variant{Nodes: true}.Load("kubeadm", 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	const dir = "-- m1/etc/kubernetes/manifests/"
	write(t, dir+"etcd.yaml --\n"+string(builtin.Members[0].Files[0].Content)+dir+"other.yaml --\nspec:\n  containers:\n  - "+container)
	return Variant{Nodes: true}.Load("c", 0, nil)
}

func TestManifestsOfTheControlPlaneAreRead(t *testing.T) {
	g := NewWithT(t)
	c, err := loadNode(t, "{image: 'mirror/api:1', command: [/usr/local/bin/kube-apiserver], args: [--etcd-prefix=shop/]}")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Members[0].Components).To(Equal(map[string]string{"kube-apiserver": "mirror/api:1"}))
	g.Expect(c.Kubernetes.Prefix).To(Equal("/shop"))

	g.Expect(loadNode(t, "{name: kube-vip, image: vip, args: [manager]}")).To(HaveField("Notes", ContainElement(ContainSubstring("kube-vip will not run"))))
	g.Expect(loadNode(t, "{image: 'mirror:5000/api', command: [kube-apiserver]}")).Error().To(MatchError(ContainSubstring("other.yaml:3: the kubelet would pull")))
	g.Expect(loadNode(t, "{image: 'api:1', command: [kube-apiserver, --secure-port=443]}")).Error().To(MatchError(ContainSubstring("uses the unsupported port 443")))
}
