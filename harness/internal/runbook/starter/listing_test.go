package starter_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/pkg/v3/traceutil"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.uber.org/zap"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// store is etcd's own key-value store.
type store struct {
	mvcc.KV
	t       *testing.T
	backend backend.Backend
}

func newStore(t *testing.T) store {
	t.Helper()
	if _, err := exec.LookPath("perl"); err != nil {
		t.Skip("perl is missing: install it")
	}
	be := backend.New(backend.BackendConfig{
		Path: filepath.Join(t.TempDir(), "db"), Logger: zap.NewNop(), UnsafeNoFsync: true, BatchInterval: time.Hour, BatchLimit: 10_000,
	})
	s := store{KV: mvcc.NewStore(zap.NewNop(), be, &lease.FakeLessor{}, mvcc.StoreConfig{}), t: t, backend: be}
	t.Cleanup(func() {
		_ = s.Close()
		_ = be.Close()
	})
	return s
}

func (s store) put(keys ...string) {
	for _, key := range keys {
		s.Put([]byte(key), []byte("a value that names /app/other"), lease.NoLease)
	}
}

func (s store) compact() {
	done, err := s.Compact(traceutil.TODO(), s.Rev())
	if err != nil {
		s.t.Fatal(err)
	}
	<-done
}

// save writes a snapshot that was modified at an hour of 1 January 2030.
func (s store) save(path string, hour int) {
	s.Commit()
	view := s.backend.Snapshot()
	defer view.Close()
	var database bytes.Buffer
	if _, err := view.WriteTo(&database); err != nil {
		s.t.Fatal(err)
	}
	sum := sha256.Sum256(database.Bytes())
	write(s.t, path, database.String()+string(sum[:]))
	modified := time.Date(2030, time.January, 1, hour, 0, 0, 0, time.UTC)
	if err := os.Chtimes(path, modified, modified); err != nil {
		s.t.Fatal(err)
	}
}

// backupsOfADeletion returns a directory with three snapshots. The last one lacks the keys under /app/, and is as large as the others.
func backupsOfADeletion(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	s := newStore(t)
	s.put("/app/a", "/app/b", "/apple")
	s.save(filepath.Join(dir, "c first.db"), 6)
	s.put("/app/a", "/app/c")
	s.save(filepath.Join(dir, "a.db"), 12)
	s.DeleteRange([]byte("/app/"), []byte("/app0"))
	s.put("/x", "/y", "/z")
	s.save(filepath.Join(dir, "b.db"), 18)
	return dir
}

func TestTheListShowsWhichBackupIsFromBeforeADeletion(t *testing.T) {
	needs.Declare(t, needs.CPU)
	t.Parallel()
	const header = `BACKUP\n`
	row := func(fields string) string { return strings.ReplaceAll(fields, " ", " +") + `\n` }
	expectCalls(t, generate(t, "systemd", "data-lost"), "export TZ=EST5; cp -a "+backupsOfADeletion(t)+" store", map[string]string{
		"run_script --list --prefix /app/ store": header +
			row("2030-01-01 18:00:00 10 0 0 0 3 store/b.db") +
			row("2030-01-01 12:00:00 6 3 1 1 0 store/a.db") +
			row("2030-01-01 06:00:00 4 2 - - - store/c first.db") + `\nChoose .* --roll-back BACKUP\n$`,
		"run_script --list store/c* store/b.db":                        header + row(`\S+ 18:00:00 10 4 3 0 2 store/b.db`) + row(`\S+ 06:00:00 4 3 - - - store/c first.db`),
		"run_script --list --prefix /ap/ store/a.db":                   "None of these backups has a key that begins with /ap/",
		"run_script --list absent":                                     "cannot list absent.*exit status 1$",
		"mkdir empty; run_script --list empty":                         "empty/ has no backups\nexit status 1$",
		"echo text >notes; run_script --list notes":                    "Skipped notes: .* not a complete etcd snapshot.*no backup could be read\nexit status 1$",
		"truncate -s 9000 store/a.db; run_script --list store/[ab].db": "Skipped store/a.db.*" + row("10 4 - - - store/b.db"),
	})
}

func TestTheListOrdersArchivesByTheirNames(t *testing.T) {
	t.Parallel()
	archives := `age() { tail -c +5; }; touch key; mkdir store; echo 5 >store/.etcd-m1.history; from=` + backupsOfADeletion(t) + `
		archive() { cp "$from/$1" snapshot.db; { printf age-; tar -c snapshot.db; } >"store/etcd-$2.tar.age"; }
		archive b.db 20300102T030405Z-00000000000000a1-m1; archive a.db 20300101T030405Z-m2; touch -d 2000-01-01 store/*-m1.tar.age
		backup_setting() { echo store; }`
	const rows = `BACKUP\n2030-01-02 03:04:05 +10 +4 +3 +0 +3 +store/\S+-m1.tar.age\n2030-01-01 03:04:05 +6 +4 [^\n]*-m2.tar.age\n\n`
	expectCalls(t, generate(t, "systemd", "data-lost"), archives, map[string]string{
		"run_script --list --age-identity key":           rows,
		"run_script --list --age-identity <(echo piped)": rows,
		"run_script --list --age-identity absent":        "^error: the backups are encrypted.*exit status 1$",
	})
}

func TestTheListComparesOnlyABackupWithAnEarlierOneOfItsCluster(t *testing.T) {
	needs.Declare(t, needs.CPU)
	t.Parallel()
	prepare := `mkdir store; from=` + backupsOfADeletion(t) + `
		archive() { cp "$from/$1" "store/etcd-20300101T$2-00000000000000$3-m1.tar.age"; }; find_key() { :; }`
	const list = "; run_script --list store"
	expectCalls(t, generate(t, "systemd", "data-lost"), prepare, map[string]string{
		"archive a.db 120000Z a1; cp -p $from/b.db store" + list:  `18:00:00 +10 +4 +3 +0 +3 +store/b.db\n\S+ 12:00:00`,
		"archive a.db 200000Z a1; cp -p $from/b.db store" + list:  `20:00:00 +6 +4 +- +- +- `,
		"archive a.db 120000Z a1; archive b.db 180000Z b1" + list: `18:00:00 +10 +4 +- +- +- [^\n]*\n[^\n]*cluster ID changes`,
	})
}

func TestTheListReadsTheDatabaseOfARestoredCluster(t *testing.T) {
	t.Parallel()
	dir := backupsOfADeletion(t)
	err := snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: filepath.Join(dir, "a.db"), OutputDataDir: filepath.Join(dir, "new"), RevisionBump: 1000, MarkCompacted: true,
		Name: "m1", PeerURLs: []string{"http://127.0.0.1:2380"}, InitialCluster: "m1=http://127.0.0.1:2380",
	})
	if err != nil {
		t.Fatal(err)
	}
	got := bash(t, dir, functionsOf(t, generate(t, "systemd", "data-lost"))+"\nprint_keys new/member/snap/db '' | wc -l")
	if got != "4\n" {
		t.Errorf("got %q, want 4 keys", got)
	}
}

func TestTheListReadsTheKeysThatEtcdHas(t *testing.T) {
	t.Parallel()
	functions := functionsOf(t, generate(t, "systemd", "data-lost"))
	random := rand.New(rand.NewPCG(1, 1))
	key := func() []byte {
		beginnings := []string{"-a/", "-a/\x00\n\xff", "-a/" + strings.Repeat("long", 60), "-b/", "-"}
		return fmt.Append(nil, beginnings[random.IntN(len(beginnings))], random.IntN(300))
	}

	s := newStore(t)
	for round, writes := range []int{0, 2, 3000, 3000} {
		for range writes {
			switch random.IntN(50) {
			case 0:
				s.Put(key(), make([]byte, 20_000), lease.NoLease)
			case 1:
				first := key()
				s.DeleteRange(first, append(slices.Clone(first), '5'))
			default:
				s.Put(key(), key(), lease.NoLease)
			}
		}
		if round == 3 {
			s.compact()
		}
		dir := t.TempDir()
		s.save(filepath.Join(dir, "snapshot"), 0)

		kept, err := s.Range(t.Context(), []byte("-a/"), []byte("-a0"), mvcc.RangeOptions{})
		if err != nil {
			t.Fatal(err)
		}
		var want []string
		for i := range kept.KVs {
			want = append(want, fmt.Sprintf("%016x %x\n", kept.KVs[i].ModRevision, kept.KVs[i].Key))
		}
		slices.Sort(want)
		got := slices.Sorted(strings.Lines(bash(t, dir, functions+"\nprint_keys snapshot -a/")))
		if !slices.Equal(got, want) {
			t.Errorf("round %d: got %d keys, want %d:\n%.500s\nwant\n%.500s", round, len(got), len(want), strings.Join(got, ""), strings.Join(want, ""))
		}
	}
}
