package drill_test

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// The project's image has a digest, so this also shows that the hosts' Docker finds such an image.
func TestRealHostsStopIfDockerDisagreesWithTheFiles(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	t.Parallel()
	g := NewWithT(t)
	rt, err := container.New(t.Context(), container.Options{BaseImage: debian.BaseImage(t)})
	g.Expect(err).NotTo(HaveOccurred())
	defer rt.Close()

	const start = "docker-start: cd /opt/kv; sed -i s,/data/db,/data/other, compose.yaml; docker compose up -d etcd"
	dir := t.TempDir()
	g.Expect(os.CopyFS(dir, os.DirFS("../../scenarios/testdata/docker/host-network"))).To(Succeed())
	g.Expect(os.WriteFile(filepath.Join(dir, "cluster.yaml"), []byte(start), 0o600)).To(Succeed())

	s := crash()
	s.Recover = stepList{{Name: "run the runbook", Do: harness.Executable{Path: filepath.Join(dir, "loses-metrics.sh")}}}
	_, err = drill.Run(t.Context(), rt, s, drill.Options{Cluster: dir, Out: t.TempDir()})
	g.Expect(err).To(MatchError(ContainSubstring("the data directory is /srv/kv/other, but firedrill expected /srv/kv/db")))
}
