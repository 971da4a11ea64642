package firstboot

import (
	"crypto/tls"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestASimulatedNodeHasTheUsualFilesOfKubeadm(t *testing.T) {
	const own = "/etc/kubernetes/kubelet.conf"
	files, err := dummies(layout.Member{Hostname: "cp1", Manifest: harness.ManifestPath, Files: []layout.File{{Path: own}}})
	if err != nil {
		t.Fatal(err)
	}
	content := map[string][]byte{}
	for _, f := range files {
		content[f.Path] = f.Content
		if len(f.Content) == 0 || f.Path == own {
			t.Errorf("got %d bytes for %s, want some in each dummy, and no dummy for a file of the user", len(f.Content), f.Path)
		}
	}
	if _, err := tls.X509KeyPair(content["/etc/kubernetes/pki/ca.crt"], content["/etc/kubernetes/pki/ca.key"]); err != nil {
		t.Errorf("got %v, want a CA with its key", err)
	}
}

func TestAnAPIServerHasItsEncryptionConfiguration(t *testing.T) {
	const pod = `spec:
  containers:
  - command: [kube-apiserver, --encryption-provider-config=/etc/keys/at-rest.yaml]
    volumeMounts: [{name: keys, mountPath: /etc/keys}]
  volumes: [{name: keys, hostPath: {path: /srv/keys}}]
`
	manifest := layout.File{Path: "/etc/kubernetes/manifests/kube-apiserver.yaml", Content: []byte(pod)}
	files, err := dummies(layout.Member{Unit: "etcd.service", Files: []layout.File{manifest}})
	if err != nil || len(files) != 1 || files[0].Path != "/srv/keys/at-rest.yaml" {
		t.Errorf("got %d dummies and %v, want only /srv/keys/at-rest.yaml", len(files), err)
	}
}

func TestOtherHostsHaveNoDummies(t *testing.T) {
	for name, m := range map[string]layout.Member{
		"systemd":         {Unit: "etcd.service"},
		"a real node":     {Manifest: harness.ManifestPath, Components: map[string]string{}},
		"another kubelet": {Manifest: "/var/lib/rancher/rke2/agent/pod-manifests/etcd.yaml"},
	} {
		if files, err := dummies(m); len(files) > 0 || err != nil {
			t.Errorf("%s: got %d dummies and %v, want none", name, len(files), err)
		}
	}
}
