package dataset

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	bolt "go.etcd.io/bbolt"
	"go.uber.org/goleak"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

func TestMain(m *testing.M) {
	localetcd.Main()
	goleak.VerifyTestMain(m)
}

// ignore is a sink for keys that nobody looks at.
type ignore struct{}

func (ignore) Add(harness.KeyState) error { return nil }

func run(t *testing.T, name string, args ...string) (string, error) {
	t.Helper()
	cmd, err := localetcd.Tool(name, args...)
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// born starts a cluster of n members that were restored from a snapshot file.
func born(t *testing.T, n int, snapshot string) []observe.Target {
	t.Helper()
	cluster := localetcd.New(t.TempDir(), n)
	var targets []observe.Target
	for _, m := range cluster.Members {
		out, err := run(t, "etcdutl", "snapshot", "restore", snapshot, "--data-dir", m.Dir, "--name", m.Name,
			"--initial-cluster", cluster.InitialCluster(), "--initial-advertise-peer-urls", m.PeerURL())
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		targets = append(targets, observe.Target{Host: m.Name, Endpoint: m.Endpoint})
	}
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	if err := cluster.Start(); err != nil {
		t.Fatal(err)
	}
	redundant(t, targets)
	return targets
}

func redundant(t *testing.T, targets []observe.Target) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		ok, last := observe.Redundant(ctx, targets, len(targets))
		if ok {
			return
		}
		select {
		case <-ctx.Done():
			t.Fatalf("wait until %d members are redundant; last seen: %s", len(targets), last)
		case <-tick.C:
		}
	}
}

// What is written, what is read of it, and what a cluster that was born from it
// holds are one dataset.
func TestWriteReadAndBirthAgree(t *testing.T) {
	path := filepath.Join(t.TempDir(), "born.db")
	spec := Spec{Keys: 20_000, ValueSize: 300, Seed: 3}
	written, err := Write(t.Context(), path, spec)
	if err != nil {
		t.Fatal(err)
	}
	if written.Revision != 20_001 || written.Dataset.Keys != 20_000 || written.Dataset.Bytes != int64(20_000*(300+len(DefaultPrefix)+10)) {
		t.Errorf("%+v", written)
	}
	read, err := Read(t.Context(), path, "/firedrill/")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(written, read); diff != "" {
		t.Error(diff)
	}
	if out, err := run(t, "etcdutl", "snapshot", "status", path); err != nil || !strings.Contains(out, "20001, 20000") {
		t.Errorf("%v: %s", err, out)
	}
	targets := born(t, 3, path)
	revision, found, err := observe.Dump(t.Context(), targets[2], "/firedrill/", ignore{})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(written.Dataset, found); diff != "" || revision != written.Revision {
		t.Errorf("revision %d of %d\n%s", revision, written.Revision, diff)
	}
	other := spec
	other.Seed++
	if again, err := Write(t.Context(), path, other); err != nil || again.Dataset.Digest == written.Dataset.Digest {
		t.Errorf("another seed: %+v, %v", again, err)
	}
	if again, err := Write(t.Context(), path, spec); err != nil || again != written {
		t.Errorf("the same seed: %+v, %v", again, err)
	}
}

// What is written is what is generated, each key of a revision of its own.
func TestPairsMatchTheWrittenSnapshot(t *testing.T) {
	spec := Spec{Keys: 300, ValueSize: 20, Seed: 5, Prefix: "/p/"}
	written, err := Write(t.Context(), filepath.Join(t.TempDir(), "born.db"), spec)
	if err != nil {
		t.Fatal(err)
	}
	digest, revision := observe.NewDigest(), int64(1)
	for key, value := range spec.Pairs() {
		revision++
		if err := digest.Add(key, value, revision); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(Info{Revision: revision, Dataset: digest.Sum()}, written); diff != "" {
		t.Error(diff)
	}
	for key := range spec.Pairs() {
		if string(key) != "/p/0000000000" {
			t.Errorf("%s is the first", key)
		}
		break
	}
}

// A snapshot that etcd saved, with overwrites, deletes, leases, transactions
// and a compaction in it.
func TestReadOfAUsersSnapshot(t *testing.T) {
	dir := t.TempDir()
	cluster := localetcd.New(dir, 1)
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	if err := cluster.Start(); err != nil {
		t.Fatal(err)
	}
	targets := []observe.Target{{Host: "m1", Endpoint: cluster.Members[0].Endpoint}}
	redundant(t, targets)
	live(t, cluster)
	_, want, err := observe.Dump(t.Context(), targets[0], "/nothing/", ignore{})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "users.db")
	if out, err := run(t, "etcdctl", "--endpoints", cluster.Members[0].Endpoint, "snapshot", "save", path); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := os.Chmod(path, 0o400); err != nil {
		t.Fatal(err)
	}
	before := fingerprint(t, path)
	info, err := Read(t.Context(), path, "/firedrill/")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, info.Dataset); diff != "" || want.Keys == 0 {
		t.Error(diff)
	}
	if fingerprint(t, path) != before {
		t.Error("reading changed the file")
	}
	if _, err := Read(t.Context(), path, "/registry/"); err == nil || !strings.Contains(err.Error(), "under the prefix reserved for the drill's clients") {
		t.Errorf("keys under the traffic's prefix: %v", err)
	}
	// After a restore with a bump there is a record without a key.
	bumped := filepath.Join(dir, "bumped")
	if out, err := run(t, "etcdutl", "snapshot", "restore", path, "--data-dir", bumped, "--bump-revision", "1000", "--mark-compacted"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	db := filepath.Join(bumped, "member", "snap", "db")
	if err := seal(db); err != nil {
		t.Fatal(err)
	}
	if got, err := Read(t.Context(), db, ""); err != nil || got.Dataset != want || got.Revision != info.Revision+1000 {
		t.Errorf("%+v, %v; want %+v at revision %d", got, err, want, info.Revision+1000)
	}
	restored := born(t, 1, path)
	if _, got, err := observe.Dump(t.Context(), restored[0], "/nothing/", ignore{}); err != nil || got != want {
		t.Errorf("%+v, %v; want %+v", got, err, want)
	}
}

// live gives a cluster a life: what a snapshot of a real one holds.
func live(t *testing.T, cluster *localetcd.Cluster) {
	t.Helper()
	c, err := client.New(cluster.Endpoints(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	lease, err := c.Grant(t.Context(), 60)
	if err != nil {
		t.Fatal(err)
	}
	var last int64
	for i := range 200 {
		key := fmt.Sprintf("/registry/pods/%d", i*7%100)
		resp, err := c.Put(t.Context(), key, fmt.Sprint(i))
		if err == nil && i%5 == 0 {
			_, err = c.Delete(t.Context(), key)
		}
		if err == nil && i%9 == 0 {
			_, err = c.Put(t.Context(), fmt.Sprintf("/registry/masterleases/%d", i), "x", clientv3.WithLease(lease.ID))
		}
		if err == nil && i%10 == 0 {
			_, err = c.Txn(t.Context()).Then(clientv3.OpPut("/a", fmt.Sprint(i)), clientv3.OpPut("/registry/z", ""), clientv3.OpDelete("/registry/pods/1", clientv3.WithPrefix())).Commit()
		}
		if err != nil {
			t.Fatal(err)
		}
		last = resp.Header.Revision
	}
	if _, err := c.Compact(t.Context(), last/2, clientv3.WithCompactPhysical()); err != nil {
		t.Fatal(err)
	}
}

func fingerprint(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	stat, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%x %s %s", sha256.Sum256(content), stat.ModTime(), stat.Mode())
}

// Whatever is wrong with a file is said, and says what to do.
func TestReadRefuses(t *testing.T) {
	dir := t.TempDir()
	good := filepath.Join(dir, "good.db")
	if _, err := Write(t.Context(), good, Spec{Keys: 500, ValueSize: 100}); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	sealed := func(body []byte) []byte { sum := sha256.Sum256(body); return append(bytes.Clone(body), sum[:]...) }
	flipped := bytes.Clone(content)
	flipped[len(flipped)/2] ^= 1
	for name, c := range map[string]struct {
		content []byte
		says    string
	}{
		"empty":                {nil, "it is empty"},
		"truncated":            {content[:len(content)-1000], "it is truncated, or not a snapshot"},
		"truncated at a page":  {content[:8192+32], "it is damaged: its checksum does not match"},
		"one bit":              {flipped, "it is damaged: its checksum does not match"},
		"a data directory's":   {content[:len(content)-sha256.Size], "it has no checksum"},
		"not a database":       {sealed(bytes.Repeat([]byte("secret"), 1024)), "the file is not an etcd database"},
		"a text":               {[]byte("hello\n"), "not a snapshot"},
		"another bolt's":       {sealed(boltFile(t, "other", nil)), "contains no etcd keys"},
		"records of something": {sealed(boltFile(t, "key", []byte("not a revision"))), "etcd's storage backend panicked"},
	} {
		path := filepath.Join(dir, "bad.db")
		if err := os.WriteFile(path, c.content, 0o600); err != nil {
			t.Fatal(err)
		}
		if info, err := Read(t.Context(), path, "/firedrill/"); err == nil || !strings.Contains(err.Error(), c.says) || !strings.Contains(err.Error(), path) || info != (Info{}) {
			t.Errorf("%s: %+v, %v; want %q", name, info, err, c.says)
		}
	}
	if _, err := Read(t.Context(), filepath.Join(dir, "missing.db"), ""); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a file that is not there: %v", err)
	}
	if _, err := Read(t.Context(), dir, ""); err == nil || !strings.Contains(err.Error(), "not a regular file") {
		t.Errorf("a directory: %v", err)
	}
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Read(gone, good, ""); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

// boltFile is a database with one bucket, and one record in it if key is given.
func boltFile(t *testing.T, bucket string, key []byte) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "bolt")
	db, err := bolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucket([]byte(bucket))
		if err == nil && key != nil {
			err = b.Put(key, nil)
		}
		return err
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// A file that could not be finished is not there, nor is its beginning.
func TestWriteLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "born.db")
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	for says, write := range map[string]func() error{
		"canceled": func() error { _, err := Write(gone, path, Spec{Keys: 100_000, ValueSize: 500}); return err },
		"MiB left": func() error { _, err := Write(t.Context(), path, Spec{Keys: 1 << 40, ValueSize: 1 << 20}); return err },
		"at least": func() error { _, err := Write(t.Context(), path, Spec{Keys: -1}); return err },
		"no such": func() error {
			_, err := Write(t.Context(), filepath.Join(dir, "no", "where"), Spec{Keys: 1})
			return err
		},
	} {
		if err := write(); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%v, want %q", err, says)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
