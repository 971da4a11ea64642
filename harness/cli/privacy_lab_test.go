//go:build linux

package cli

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/onenode"
)

// privacyLab has what the runs of one test share.
type privacyLab struct {
	binary   string // of firedrill
	marker   dataMarker
	snapshot string
	node     *onenode.Cluster // nil: no run has pods
}

func newPrivacyLab(t *testing.T) *privacyLab {
	if os.Geteuid() != 0 {
		t.Skip("only root can act as another user")
	}
	if err := embedded.Static(); err != nil {
		t.Skip(err)
	}

	binary, err := exec.LookPath(cmp.Or(os.Getenv("FIREDRILL_TEST_BINARY"), "firedrill"))
	if err != nil {
		t.Fatal(err)
	}
	lab := &privacyLab{binary: binary, marker: dataMarker(rand.Text()[:26]), snapshot: filepath.Join(t.TempDir(), "snapshot.db.gz")}
	if err := lab.writeSnapshot(t); err != nil {
		t.Fatalf("write the marked snapshot: %v", err)
	}
	return lab
}

// writeSnapshot compresses the snapshot, so that firedrill has to make an unpacked copy.
func (lab *privacyLab) writeSnapshot(t *testing.T) error {
	const keys = 20
	record, err := proto.Marshal(&mvccpb.KeyValue{
		Key: []byte(markedKey), Value: []byte(lab.marker), CreateRevision: keys + 2, ModRevision: keys + 2, Version: 1,
	})
	if err != nil {
		return err
	}

	plain := filepath.Join(t.TempDir(), "snapshot.db")
	content, err := editedSnapshot(plain, keys, func(tx *bolt.Tx) error { return tx.Bucket([]byte("key")).Put(revision(keys+2), record) })
	if err != nil {
		return err
	}

	var packed bytes.Buffer
	zipper := gzip.NewWriter(&packed)
	_, err = zipper.Write(content)
	if err := errors.Join(err, zipper.Close()); err != nil {
		return err
	}
	return os.WriteFile(lab.snapshot, packed.Bytes(), 0o600)
}

// podImage is the image of hosts that are pods.
const podImage = "firedrill:privacy"

func (lab *privacyLab) startNode(t *testing.T) {
	lab.node = onenode.Open(t)
	if err := lab.node.LoadProgram(t.Context(), podImage, lab.binary); err != nil {
		t.Fatal(err)
	}
}
