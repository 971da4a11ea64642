package runtimes

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
)

func TestKubeadmMustWriteFlagsThatEtcdHas(t *testing.T) {
	release := func(version string) Options { return Options{Etcd: download.Etcd{Version: version}} }
	withDockerfile := t.TempDir()
	if err := os.WriteFile(filepath.Join(withDockerfile, "Dockerfile"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		kubeadm string
		hosts   Options
		want    string
	}{
		{"v1.30.1", release("3.5.21"), "require Kubernetes 1.31"},
		{"v1.33.5", Options{}, "that etcd 3.7 removed"},
		{"1.36.0", release("3.5.21"), "were added in etcd 3.6"},
		{"v1.37.2", Options{Image: "mirror:5000/etcd:3.5.21-0"}, "were added in etcd 3.6"},
		{"v1.38.0", Options{}, "requires containerd 2"},

		{"v1.38.0", Options{BaseImage: "ours"}, "<nil>"},
		{"v1.38.0", Options{Cluster: withDockerfile}, "<nil>"},
		{"v1.33.5", release("3.5.21"), "<nil>"},
		{"v1.34.0", release("3.5.21"), "<nil>"},
		{"v1.35.2", release("3.5.21"), "<nil>"},
		{"v1.31.0", release("3.6.0"), "<nil>"},
		{"v1.34.0", release("3.6.0"), "<nil>"},
		{"v1.37.2", Options{}, "<nil>"},
		{"v1.33.5", Options{Image: "etcd:ours"}, "<nil>"},
		{"v1.33.5", Options{Cluster: withDockerfile}, "<nil>"},
		{"", release("3.5.21"), "<nil>"},
	} {
		if got := fmt.Sprint(c.hosts.FitsKubeadm(c.kubeadm)); !strings.Contains(got, c.want) {
			t.Errorf("kubeadm %q with %+v: got %s, want %s", c.kubeadm, c.hosts, got, c.want)
		}
	}
}
