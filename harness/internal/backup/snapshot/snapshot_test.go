package snapshot

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// good returns a small snapshot of so many keys.
func good(t *testing.T, keys int) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	if _, err := dataset.Write(t.Context(), path, dataset.Spec{Keys: keys, ValueSize: 50}); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func packed(t *testing.T, to func(io.Writer) io.WriteCloser, content []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w := to(&out)
	if _, err := w.Write(content); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func gzipOf(t *testing.T, content []byte) []byte {
	return packed(t, func(w io.Writer) io.WriteCloser { return gzip.NewWriter(w) }, content)
}

func tarOf(t *testing.T, content []byte) []byte {
	return packed(t, func(w io.Writer) io.WriteCloser {
		archive := tar.NewWriter(w)
		if err := archive.WriteHeader(&tar.Header{Name: "x", Size: int64(len(content)), Mode: 0o600}); err != nil {
			t.Fatal(err)
		}
		return archive
	}, content)
}

func zstdOf(t *testing.T, content []byte) []byte {
	return packed(t, func(w io.Writer) io.WriteCloser {
		z, err := zstd.NewWriter(w)
		if err != nil {
			t.Fatal(err)
		}
		return z
	}, content)
}

// zipOf zips a snapshot as k3s and RKE2 do, and files of JSON with it.
func zipOf(t *testing.T, content []byte, others ...string) []byte {
	t.Helper()
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	w, err := archive.Create("on-demand-server1")
	if err == nil {
		_, err = w.Write(content)
	}
	for _, name := range others {
		w, e := archive.Create(name)
		if e == nil {
			_, e = w.Write([]byte(`{"desiredState":{}}`))
		}
		err = errors.Join(err, e)
	}
	if err = errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// file is one in a folder of backups. The first is the oldest.
type file struct {
	name    string
	content []byte
}

// layout is a folder of backups as a tool leaves it.
type layout struct {
	tool  string
	files []file
	want  string // the file that is chosen
	unfit string // why it is not a snapshot; "": it is one
}

// layouts are those of the tools' source, which the comments name: each writes the files after the snapshot beside it.
func layouts(t *testing.T) []layout {
	older, newer := good(t, 10), good(t, 20)
	return []layout{
		{"kubeadm cron job", []file{{"etcd-2026-12-17.db", older}, {"etcd-2026-12-18.db", newer}, {"backup.log", []byte("backup done\n")}}, "etcd-2026-12-18.db", ""},
		{"checksums", []file{{"etcd.db", newer}, {"etcd.db.md5", []byte("d41d8cd98f00b204e9800998ecf8427e  etcd.db\n")}, {"SHA256SUMS", []byte("e3b0c44298fc1c149afbf4c8996fb924  etcd.db\n")}}, "etcd.db", ""},
		{"OpenShift", []file{{"snapshot_2026-12-18_020004.db", newer}, {"static_kuberesources_2026-12-18_020004.tar.gz", gzipOf(t, tarOf(t, []byte("manifests")))}}, "snapshot_2026-12-18_020004.db", ""},
		{"k3s and RKE2", []file{{"etcd-snapshot-server1-1766016000", older}, {"etcd-snapshot-server1-1766102400", newer}, {".metadata/etcd-snapshot-server1-1766102400", []byte(`{"provisioning-cluster-spec":"x"}`)}}, "etcd-snapshot-server1-1766102400", ""},
		// pkg/etcd/s3/s3.go: --etcd-s3-folder prod
		{"k3s in a folder", []file{{"prod/etcd-snapshot-server1-1766102400", newer}, {"prod/.metadata/etcd-snapshot-server1-1766102400", []byte(`{"provisioning-cluster-spec":"x"}`)}}, "prod/etcd-snapshot-server1-1766102400", ""},
		{"k3s, compressed", []file{{"etcd-snapshot-server1-1766102400.zip", zipOf(t, newer)}}, "etcd-snapshot-server1-1766102400.zip", ""},
		// etcd-manager, pkg/backup/vfs.go and pkg/commands/vfs.go: the specification is written by each update of the cluster.
		{"kOps", []file{{"control/etcd-cluster-created", []byte(`{"timestamp":1766000000000000000}`)}, {"2026-12-18T02:00:00Z-000121/etcd.backup.gz", gzipOf(t, newer)}, {"2026-12-18T02:00:00Z-000121/_etcd_backup.meta", []byte(`{"etcdVersion":"3.5.21"}`)}, {"control/etcd-cluster-spec", []byte(`{"memberCount":3}`)}}, "2026-12-18T02:00:00Z-000121/etcd.backup.gz", ""},
		{"Gardener", []file{{"v2/Full-00000000-00000121-1766102400", newer}, {"v2/Incr-00000122-00000122-1766102700", []byte(`[{"etcdEvent":{}}]`)}, {"v2/Incr-00000123-00000123-1766103000.gz", gzipOf(t, []byte(`[{"etcdEvent":{}}]`))}}, "v2/Full-00000000-00000121-1766102400", ""},
		// roles/etcd/handlers/backup.yml: before etcd 3.6 it also copies the data directory, which a parallel upload may end with.
		{"Kubespray", []file{{"etcd-2026-12-17_02:00:01/snapshot.db", older}, {"etcd-2026-12-18_02:00:01/snapshot.db", newer}, {"etcd-2026-12-18_02:00:01/member/snap/db", newer[:len(newer)-32]}, {"etcd-2026-12-18_02:00:01/member/wal/0000000000000000-0000000000000000.wal", make([]byte, 4096)}}, "etcd-2026-12-18_02:00:01/snapshot.db", ""},
		// rke-tools, main.go: the paths are whole, and the cluster's state is in the archive.
		{"RKE", []file{{"2026-12-18T02:00:00Z_etcd.zip", zipOf(t, newer, "/etc/kubernetes/2026-12-18T02:00:00Z_etcd.rkestate")}, {"pki.bundle.tar.gz", gzipOf(t, tarOf(t, []byte("keys")))}}, "2026-12-18T02:00:00Z_etcd.zip", ""},
		{"Talos", []file{{"talos.snapshot", newer}, {"controlplane.yaml", []byte("version: v1alpha1\n")}}, "talos.snapshot", ""},
		{"talos-backup", []file{{"prod/prod-2026-12-17T02:00:00Z.snap.zst", zstdOf(t, older)}, {"prod/prod-2026-12-18T02:00:00Z.snap.zst", zstdOf(t, newer)}}, "prod/prod-2026-12-18T02:00:00Z.snap.zst", ""},
		{"Bitnami's chart", []file{{"db-2026-12-17_02-00", older}, {"db-2026-12-18_02-00", newer}}, "db-2026-12-18_02-00", ""},

		// Each of these is a backup that went wrong, and must not be passed over for the one before.
		{"an empty one", []file{{"etcd-monday", older}, {"etcd-tuesday", nil}}, "etcd-tuesday", "it is empty"},
		{"a message in its place", []file{{"etcd-monday", older}, {"etcd-tuesday", []byte("Error: context deadline exceeded\n")}}, "etcd-tuesday", "it is text"},
		{"an error of a server in its place", []file{{"etcd-17.db", older}, {"etcd-18.db", []byte(`{"error":"denied"}`)}, {"done.json", []byte(`{"at":1}`)}}, "etcd-18.db", "it is text"},
		{"an error of a server, by weekdays", []file{{"etcd-monday", older}, {"etcd-tuesday", []byte(`{"error":"denied"}`)}}, "etcd-tuesday", "it is text"},
		{"the same in folders", []file{{"monday/etcd.db", older}, {"tuesday/etcd.db", []byte(`{"error":"denied"}`)}}, "tuesday/etcd.db", "it is text"},
		{"zeros", []file{{"a.db", older}, {"b.db", make([]byte, 8192)}}, "b.db", "only zeros"},
		{"Kubespray's data directory without its snapshot", []file{{"etcd-2026-12-17_02:00:01/snapshot.db", older}, {"etcd-2026-12-18_02:00:01/member/snap/db", newer[:len(newer)-32]}}, "etcd-2026-12-18_02:00:01/member/snap/db", "checksum"},
		{"a truncated zstd", []file{{"1.snap.zst", zstdOf(t, older)}, {"2.snap.zst", zstdOf(t, newer)[:100]}}, "2.snap.zst", "cannot be fully decoded"},
		{"a zip without a snapshot", []file{{"1_etcd.zip", zipOf(t, older)}, {"2_etcd.zip", zipOf(t, nil, "2_etcd.rkestate")}}, "2_etcd.zip", "contains no etcd snapshot"},
		{"a truncated gzip", []file{{"1.db.gz", gzipOf(t, older)}, {"2.db.gz", gzipOf(t, newer)[:100]}}, "2.db.gz", "cannot be fully decoded"},
	}
}

func lay(t *testing.T, dir string, files []file) {
	t.Helper()
	at := time.Now().Add(-time.Hour)
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, f.content, 0o600), os.Chtimes(path, at, at)); err != nil {
			t.Fatal(err)
		}
		at = at.Add(time.Minute)
	}
}

// The newest backup is found among the files that a tool keeps beside it, in a directory and in a bucket.
func TestTheNewestBackupIsFound(t *testing.T) {
	for _, l := range layouts(t) {
		t.Run(l.tool, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			lay(t, dir, l.files)
			l.found(t, dir, store.Options{})
		})
		t.Run(l.tool+" in a bucket", func(t *testing.T) {
			t.Parallel()
			bucket, o := served(t)
			for _, f := range l.files {
				bucket.put(t, "etcd/"+f.name, f.content)
				<-time.After(1100 * time.Millisecond) // S3 knows whole seconds
			}
			l.found(t, "s3://backups/etcd", o)
		})
	}
}

func (l layout) found(t *testing.T, location string, o store.Options) {
	t.Helper()
	s, err := Locate(t.Context(), location, Query{S3: o})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if s.Object != l.want || len(l.files) > 0 && s.Among != len(l.files) {
		t.Errorf("%s of %d files, want %s; passed over %q", s.Object, s.Among, l.want, s.PassedOver)
	}
	c, err := s.Fetch(t.Context(), Options{})
	if l.unfit != "" {
		if !IsUnfit(err) || !strings.Contains(err.Error(), l.unfit) || c.File != nil {
			t.Errorf("%v, want %q", err, l.unfit)
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	defer c.File.Close()
	if want := int64(len(good(t, 20))); c.Bytes != want {
		t.Errorf("%d bytes, want %d", c.Bytes, want)
	}
}

// bucket is one of an S3 server of the test's own.
type bucket struct{ *minio.Client }

func served(t *testing.T) (bucket, store.Options) {
	t.Helper()
	server, endpoint, err := s3server.Start(t.TempDir(), "backups")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	c := server.Credentials()
	to, err := minio.New(strings.TrimPrefix(endpoint, "http://"), &minio.Options{Creds: credentials.NewStaticV4(c.AccessKey, c.SecretKey, "")})
	if err != nil {
		t.Fatal(err)
	}
	return bucket{to}, store.Options{Endpoint: endpoint, Credentials: store.Credentials(c)}
}

// put puts an object as somebody's script would.
func (b bucket) put(t *testing.T, key string, content []byte) {
	t.Helper()
	if _, err := b.PutObject(t.Context(), "backups", key, bytes.NewReader(content), int64(len(content)), minio.PutObjectOptions{}); err != nil {
		t.Fatal(err)
	}
}

// The newest object is taken whatever its key is: a slip in the script that puts it must not have an older one taken
// for the newest.
func TestTheNewestHasAnyKey(t *testing.T) {
	for _, name := range []string{"/snap.db", "../snap.db", "with\nnewline.db"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bucket, o := served(t)
			bucket.put(t, "etcd/older.db", good(t, 10))
			<-time.After(1100 * time.Millisecond) // S3 knows whole seconds
			bucket.put(t, "etcd/"+name, good(t, 20))
			layout{want: name}.found(t, "s3://backups/etcd/", o)
		})
	}
}

// A location is a folder, unless it ends in a star: another cluster may keep its backups beside it.
func TestLocationSelectsAFileDirectoryOrPrefix(t *testing.T) {
	dir := t.TempDir()
	lay(t, dir, []file{{"prod-1.db", good(t, 20)}, {"prod-10/new.db", good(t, 20)}, {"test-2.db", good(t, 20)}, {"only/notes.txt", []byte("hello\n")}})
	if err := os.Symlink(filepath.Join(dir, "prod-1.db"), filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	fifo := filepath.Join(dir, "fifo")
	if err := unix.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	for location, want := range map[string]string{"": "test-2.db", "/prod-*": "prod-10/new.db", "/prod-1.db": "", "/link": "", "/li*": "link"} {
		layout{want: want}.found(t, dir+location, store.Options{})
	}
	for location, want := range map[string]string{
		"/only": "no backup in " + dir + "/only; files that are not snapshots: notes.txt\nhint: check that the backup job is running",
		"/x*":   "no backup in " + dir + "/x\nhint: ", "/none": "no such file", "/fifo": "not a regular file",
	} {
		if _, err := Locate(t.Context(), dir+location, Query{}); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "\nhint: ") {
			t.Errorf("%s: got %v, want an error with %q and a hint", location, err, want)
		}
	}
	bucket, o := served(t)
	bucket.put(t, "nightly/etcd-1.db", good(t, 20))
	layout{want: "etcd-1.db"}.found(t, "s3://backups/nightly/etcd-*", o)
	layout{}.found(t, "s3://backups/nightly/etcd-1.db", o)
	_, err := Locate(t.Context(), "s3://backups/nightly/etcd-", Query{S3: o})
	if want := "keys that begin with s3://backups/nightly/etcd- but are outside that folder: 1"; !IsNone(err) || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %q", err, want)
	}
}

// A backup that is still being copied looks truncated. It is not judged.
func TestABackupThatIsStillCopied(t *testing.T) {
	path, whole := filepath.Join(t.TempDir(), "backup.db"), good(t, 2000)
	if err := os.WriteFile(path, whole[:len(whole)/2], 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := Locate(t.Context(), path, Query{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	go func() { _ = os.WriteFile(path, whole, 0o600) }()
	if _, err := s.Fetch(t.Context(), Options{}); !errors.Is(err, ErrChanged) || IsUnfit(err) {
		t.Errorf("got %v, want an ErrChanged that does not blame the backup", err)
	}
}

// A copy of a data directory's database has no checksum. It is taken if somebody says so.
func TestADatabaseWithoutChecksum(t *testing.T) {
	whole := good(t, 20)
	path := filepath.Join(t.TempDir(), "db")
	if err := os.WriteFile(path, whole[:len(whole)-32], 0o600); err != nil {
		t.Fatal(err)
	}
	for skip, want := range map[bool]string{false: "no checksum at its end", true: ""} {
		s, err := Locate(t.Context(), path, Query{})
		if err != nil {
			t.Fatal(err)
		}
		c, err := s.Fetch(t.Context(), Options{SkipHashCheck: skip})
		if (err == nil) != skip || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("SkipHashCheck=%v: got the error %v, want %q", skip, err, want)
		}
		if err = s.Close(); c.File != nil {
			err = errors.Join(err, c.File.Close())
		}
		if err != nil {
			t.Error(err)
		}
	}
}
