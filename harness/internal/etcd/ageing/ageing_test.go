package ageing_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

func TestMain(m *testing.M) {
	localetcd.Main()
	os.Exit(m.Run())
}

// agedCluster returns an aged cluster of one member, which is not started, and its directory "member".
func agedCluster(t *testing.T, keys int) (*localetcd.Cluster, string) {
	t.Helper()
	cluster, dir := restoredCluster(t, keys)
	NewWithT(t).Expect(ageing.AgeAndCompact(dir)).To(Succeed())
	return cluster, dir
}

func restoredCluster(t *testing.T, keys int) (*localetcd.Cluster, string) {
	t.Helper()
	g := NewWithT(t)
	file := filepath.Join(t.TempDir(), "snapshot.db")
	g.Expect(dataset.Write(t.Context(), file, dataset.Spec{Keys: keys})).Error().NotTo(HaveOccurred())

	cluster := localetcd.New(t.TempDir(), 1)
	t.Cleanup(func() { _ = cluster.Stop() })
	m := cluster.Members[0]
	g.Expect(snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: file, OutputDataDir: m.Dir, Name: m.Name, PeerURLs: []string{m.PeerURL()}, InitialCluster: cluster.InitialCluster(),
	})).To(Succeed())

	return cluster, filepath.Join(m.Dir, "member")
}

func TestAnAgedMemberServesItsKeysWithoutTheirHistory(t *testing.T) {
	g := NewWithT(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, keys := range []int{0, 3} {
		cluster, _ := agedCluster(t, keys)
		g.Expect(cluster.Start()).To(Succeed())
		c, err := client.New(cluster.Endpoints(), nil)
		g.Expect(err).NotTo(HaveOccurred())
		t.Cleanup(func() { _ = c.Close() })

		put, err := c.Put(ctx, "new", "")
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(put.Header.Revision).To(BeEquivalentTo(ageing.Revision + 1))
		g.Expect(put.Header.RaftTerm).To(BeNumerically(">", ageing.Term))
		g.Expect(c.Get(ctx, dataset.DefaultPrefix, clientv3.WithPrefix())).To(HaveField("Count", BeEquivalentTo(keys)))
		g.Expect(c.Get(ctx, "new", clientv3.WithRev(ageing.Revision-1))).Error().To(MatchError(rpctypes.ErrCompacted))
	}
}

// From 3.8, etcdutl writes no snapshot file.
func TestAMemberWithoutSnapshotFilesIsAged(t *testing.T) {
	g := NewWithT(t)
	cluster, dir := restoredCluster(t, 0)
	files, err := filepath.Glob(dir + "/snap/*.snap")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.Remove(files[0])).To(Succeed())

	g.Expect(ageing.AgeAndCompact(dir)).To(Succeed())
	g.Expect(filepath.Glob(dir + "/snap/*.snap")).To(BeEmpty())

	g.Expect(cluster.Start()).To(Succeed())
	c, err := client.New(cluster.Endpoints(), nil)
	g.Expect(err).NotTo(HaveOccurred())
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	g.Expect(c.Put(ctx, "new", "")).To(HaveField("Header.RaftTerm", BeNumerically(">", ageing.Term)))
}

// etcd 3.5 reads its log from the beginning if it finds no snapshot file.
func TestAnAgedLogCannotBeReadFromItsFirstEntry(t *testing.T) {
	_, dir := agedCluster(t, 0)
	g := NewWithT(t)
	g.Expect(filepath.Glob(dir + "/wal/*")).To(ConsistOf(dir+"/wal/"+ageing.HistoryLogFile, dir+"/wal/"+ageing.CurrentLogFile))
	g.Expect(wal.OpenForRead(zap.NewNop(), dir+"/wal", &walpb.Snapshot{})).Error().To(HaveOccurred())
}

func TestAnAgedMemberDoesNotStartWithoutItsOldFiles(t *testing.T) {
	for pattern, reason := range map[string]string{"snap/db": "failed to recover v3 backend", "wal/*.wal": "failed to open WAL"} {
		t.Run(pattern, func(t *testing.T) {
			g := NewWithT(t)
			cluster, dir := agedCluster(t, 0)
			files, err := filepath.Glob(filepath.Join(dir, pattern))
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(os.Remove(files[0])).To(Succeed())

			g.Expect(cluster.Start()).To(Succeed())
			g.Eventually(os.ReadFile).WithArguments(cluster.Members[0].Log).WithTimeout(time.Minute).Should(ContainSubstring(reason))
		})
	}
}
