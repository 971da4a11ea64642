package extract

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/aes"
	"crypto/cipher"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

func TestSnapshotsAndServerMustBeOfOneCluster(t *testing.T) {
	t.Parallel()
	prod, staging := startServer(t, ""), startServer(t, "")
	prod.put("/app/password", "secret")
	o := Options{Backup: prod.save(), Prefixes: []string{"/app/"}}
	prod.deletePrefix("/app/")
	o.Against = prod.save()
	staging.reach(10)

	wantRefusal(t, Options{Backup: o.Backup, Against: staging.save(), Prefixes: o.Prefixes}, "--against is of another cluster")
	wantRefusal(t, Options{Backup: o.Against, Against: o.Backup, Prefixes: o.Prefixes}, "--against is older than the backup")
	for _, against := range []string{o.Against, ""} {
		out, err := staging.apply(extracted(t, Options{Backup: o.Backup, Against: against, Prefixes: o.Prefixes}).Written)
		if created := staging.values("/app/"); err == nil || !strings.Contains(out, "this is another cluster") || len(created) > 0 {
			t.Errorf("got %v, %q and the keys %v, want a refusal and none", err, out, created)
		}
	}

	restored := startServer(t, o.Against)
	script := filepath.Join(extracted(t, o).Written, applyFile)
	must(t, exec.Command("sh", script, "--restored-since", restored.etcdctl(), restored.endpointFlag()).Run())
	restored.deletePrefix("/app/")
	o.Against = restored.save()
	wantRefusal(t, o, "--against is of another cluster")
	o.RestoredSince = true
	restored.wantRestored(o, map[string]string{"password": "secret"})
}

func TestEqualMembersNeedTheSameHistory(t *testing.T) {
	t.Parallel()
	other := filepath.Join(t.TempDir(), "other.db")
	_, err := dataset.Write(t.Context(), other, dataset.Spec{Keys: 3, ValueSize: 8, Prefix: "/app/", Seed: 7})
	must(t, err)
	wantRefusal(t, Options{Backup: generated(t, 2, 8), Against: other, Prefixes: []string{"/app/"}}, "another history")

	out, err := startServer(t, "").apply(extracted(t, Options{Backup: other, Prefixes: []string{"/app/"}}).Written)
	if err == nil || !strings.Contains(out, "the cluster has revision 1, but the snapshot already had 4") {
		t.Errorf("got %v and %q, want a refusal of the older cluster", err, out)
	}
}

func TestAReplacedMemberNeedsNoFlag(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	added, err := s.MemberAddAsLearner(t.Context(), []string{"http://127.0.0.1:1"})
	must(t, err)
	s.put("/app/a", "1")
	o := Options{Backup: s.save(), Prefixes: []string{"/app/"}}
	_, err = s.MemberRemove(t.Context(), added.Member.ID)
	must(t, err)
	s.deletePrefix("/app/")
	o.Against = s.save()
	s.wantRestored(o, map[string]string{"a": "1"})

	backup, err := o.openBackup(t.Context(), new(opened))
	must(t, err)
	defer backup.file.Close()
	against, err := o.openAgainst(t.Context())
	must(t, err)
	defer against.file.Close()
	against.facts.Members, against.facts.MemberIDs = []string{"new"}, []string{"1"}
	if !shareMember(backup.facts, against.facts) {
		t.Errorf("got two clusters, want one, because %q were removed from %q", against.facts.RemovedIDs, backup.facts.MemberIDs)
	}
}

func TestAFolderGivesTheNewestBackupWithWhatIsMissing(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	folder := t.TempDir()
	copied := time.Now().Add(-time.Hour) // all at once, so only the revisions show their order
	keep := func(from *server, name string) {
		must(t, os.Rename(from.save(), filepath.Join(folder, name)))
		must(t, os.Chtimes(filepath.Join(folder, name), copied, copied))
	}
	s.put("/app/a", "1")
	keep(s, "oldest.db")
	s.put("/app/b", "1")
	keep(s, "before.db")
	s.deletePrefix("/app/")
	keep(s, "empty.db")
	s.put("/app/job", "1")
	keep(s, "later.db")
	s.deletePrefix("/app/job")
	s.put("/app/heartbeat", "1")
	keep(s, "now.db")
	o := Options{Backup: folder, Against: filepath.Join(folder, "now.db"), Prefixes: []string{"/app/"}}
	wantText(t, extracted(t, o).Text(), "backup   before.db in", "Wrote 2 keys")

	must(t, os.Remove(filepath.Join(folder, "later.db")))
	staging := startServer(t, "")
	staging.put("/app/c", "1")
	keep(staging, "staging.db")
	s.compact()
	o.Against = s.save()
	wantText(t, extracted(t, o).Text(), "backup   before.db in", "Wrote 2 keys")

	o.Prefixes = []string{"/typo/"}
	wantRefusal(t, o, "no backup in")
	o.Against = ""
	wantRefusal(t, o, "may belong to another cluster")
}

func archiveOf(t *testing.T, to io.WriteCloser, files fstest.MapFS) {
	t.Helper()
	packed := tar.NewWriter(to)
	must(t, errors.Join(packed.AddFS(files), packed.Close(), to.Close()))
}

func TestAStarterArchiveNeedsOnlyItsKey(t *testing.T) {
	t.Parallel()
	block, err := aes.NewCipher(bytes.Repeat([]byte("a"), 32)) // the first key in encryption.yaml
	must(t, err)
	secret := []byte(inJSON("Secret", "shop", "db", "", `,"data":{"password":"c2VzYW1l"}`))
	padding := aes.BlockSize - len(secret)%aes.BlockSize
	secret = append(secret, bytes.Repeat([]byte{byte(padding)}, padding)...)
	vector := make([]byte, aes.BlockSize)
	cipher.NewCBCEncrypter(block, vector).CryptBlocks(secret, secret)
	s := startServer(t, "")
	s.put("/registry/namespaces/shop", inJSON("Namespace", "", "shop", "", ""))
	s.put("/registry/secrets/shop/db", "k8s:enc:aescbc:v1:first:"+string(vector)+string(secret))

	database, err := os.ReadFile(s.save())
	must(t, err)
	config, err := os.ReadFile("testdata/encryption.yaml")
	must(t, err)
	var files, archive bytes.Buffer
	archiveOf(t, gzip.NewWriter(&files), fstest.MapFS{
		"etc/kubernetes/enc/a.old": {Data: bytes.ReplaceAll(config, []byte("YWFh"), []byte("Y2Nj"))},
		"etc/kubernetes/enc/keys":  {Data: config},
	})
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	encrypted, err := age.Encrypt(&archive, identity.Recipient())
	must(t, err)
	archiveOf(t, encrypted, fstest.MapFS{"files.tar.gz": {Data: files.Bytes()}, "snapshot.db": {Data: database}})

	o := Options{Backup: filepath.Join(t.TempDir(), "etcd.tar.age"), Namespace: "shop"}
	o.Query.Unpacking.AgeIdentity = filepath.Join(t.TempDir(), "key")
	writeOld(t, o.Backup, archive.Bytes())
	writeOld(t, o.Query.Unpacking.AgeIdentity, []byte(identity.String()))
	wantText(t, written(t, extracted(t, o), "05-secret.yaml"), "password: c2VzYW1l")
}
