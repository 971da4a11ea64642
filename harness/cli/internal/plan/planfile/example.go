package planfile

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ExampleCluster is the built-in cluster of the example.
const ExampleCluster = "systemd"

const backupFile = "sample-backup.db"

// IsSampleBackup reports whether a location names the backup of the example.
func IsSampleBackup(location string) bool { return filepath.Base(location) == backupFile }

// WriteExample is like Write for the draft of ExampleCluster. It also writes the files of that cluster, and a backup.
func (d *Directory) WriteExample(ctx context.Context, draft Draft) (names []string, err error) {
	if err := d.CheckAbsent(backupFile, ClusterDir); err != nil {
		return nil, err
	}
	draft.Cluster = "./" + ClusterDir
	draft.HasEtcdVersion = true
	draft.SampleBackup = backupFile
	names, err = d.write(draft)
	if err != nil {
		return nil, err
	}
	if _, err := dataset.Write(ctx, filepath.Join(d.path, backupFile), dataset.Spec{Keys: 100, ValueSize: 64, Seed: 1}); err != nil {
		return nil, err
	}
	if err := writeCluster(filepath.Join(d.path, ClusterDir)); err != nil {
		return nil, err
	}
	return d.protect(append(names, backupFile, ClusterDir), draft.Cluster)
}

// writeCluster writes a built-in cluster. Its nodes run the etcd in firedrill, so that the example needs no download.
func writeCluster(dir string) error {
	if err := layout.Write(dir, ExampleCluster); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, "cluster.yaml"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(file, "\n", etcdVersionLines(embedded.Version))
	return errors.Join(err, file.Close())
}
