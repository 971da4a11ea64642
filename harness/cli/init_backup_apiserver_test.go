package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

const apiServerManifest = `apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: kube-apiserver
    image: registry.example.org/kube-apiserver:v1.35.0
    command:
    - kube-apiserver
    - --encryption-provider-config=/etc/kubernetes/ssl/at-rest.yaml
    - --service-account-signing-key-file=/etc/kubernetes/ssl/signing.txt
`

// As with Kubespray, etcd is a unit, and the API server a static Pod.
func TestRealHostsGetTheFilesOfAnAPIServerBackFromTheStarterBackup(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	cluster := t.TempDir()
	if err := os.CopyFS(cluster, os.DirFS("testdata/starters/cluster")); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{
		"/etc/kubernetes/manifests/kube-apiserver.yaml": apiServerManifest,
		"/etc/kubernetes/ssl/at-rest.yaml":              "a placeholder\n",
		"/etc/kubernetes/ssl/signing.txt":               "a placeholder\n",
	}
	for path, text := range files {
		writeInput(t, filepath.Join(cluster, "all", path), text)
	}
	args := totalLossDrill(t, cluster, "--keep")
	writeInput(t, "cluster/cluster.yaml", fileText(t, "cluster/cluster.yaml")+"units: [kubelet]\n")

	kept := useSSHOfKeptDrill(t, args)
	wantOutput(t, `(?m)^PASSED `, []string{"check", "firedrill-runs/latest"})
	for path, want := range files {
		if got, err := kept.asOperator("ssh root@m2 cat " + path).CombinedOutput(); string(got) != want {
			t.Errorf("%s on the recovered host: got %q and %v, want %q", path, got, err, want)
		}
	}
}
