package starter

import (
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
)

// restore.sh stops the etcd of an empty host before it asks about data.
func TestOnlyADefaultEtcdWithoutDataCountsAsEmpty(t *testing.T) {
	const defaultURL = "http://localhost:2380"
	for name, c := range map[string]struct {
		keys    int
		peerURL string
		isEmpty bool
	}{
		"the package's etcd":                {0, defaultURL, true},
		"the package's etcd with one key":   {1, defaultURL, false},
		"a member that has no keys to lose": {0, "http://127.0.0.1:3000", false},
	} {
		file := filepath.Join(t.TempDir(), "snapshot")
		if _, err := dataset.Write(t.Context(), file, dataset.Spec{Keys: c.keys, ValueSize: 32}); err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		err := snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
			SnapshotPath: file, OutputDataDir: dir, Name: "m1", PeerURLs: []string{c.peerURL}, InitialCluster: "m1=" + c.peerURL,
		})
		if err != nil {
			t.Fatal(err)
		}

		got := inDataDir(t, dir, `
			tls_files=$PWD/absent.crt
			exec 8<"$db"; flock 8 # as etcd does
			report_if_empty`)
		if strings.Contains(got, "is_empty yes") != c.isEmpty || strings.Contains(got, "exit status") {
			t.Errorf("%s: got %q, want is_empty to be %t", name, got, c.isEmpty)
		}
	}
}
