package dataset_test

import (
	"path/filepath"
	"testing"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

func TestLastWriteIgnoresAnyBump(t *testing.T) {
	backup := filepath.Join(t.TempDir(), "backup.db")
	info, err := dataset.Write(t.Context(), backup, dataset.Spec{Keys: 20, ValueSize: 64})
	if err != nil {
		t.Fatal(err)
	}
	for _, bump := range []uint64{0, 1e9, 1 << 30} {
		dir := t.TempDir()
		if err := snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
			SnapshotPath: backup, OutputDataDir: dir, RevisionBump: bump, MarkCompacted: bump > 0,
			Name: "m1", PeerURLs: []string{"http://127.0.0.1:2380"}, InitialCluster: "m1=http://127.0.0.1:2380",
		}); err != nil {
			t.Fatal(err)
		}
		if got, err := dataset.LastWrite(filepath.Join(dir, "member/snap/db")); err != nil || got != info.Revision {
			t.Errorf("bump %d: got revision %d and %v, want %d", bump, got, err, info.Revision)
		}
	}
}
