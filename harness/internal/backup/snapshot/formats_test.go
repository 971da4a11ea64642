package snapshot_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/lzw"
	"compress/zlib"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"filippo.io/age"
	"filippo.io/age/armor"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/fixtures/required"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/unwrap"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// must is for making inputs, which does not fail.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(err error) { must(0, err) }

func aSnapshot(t testing.TB, keys int) []byte {
	path := filepath.Join(t.TempDir(), "snapshot.db")
	must(dataset.Write(t.Context(), path, dataset.Spec{Keys: keys, ValueSize: 200}))
	return must(os.ReadFile(path))
}

func wrapper[W io.WriteCloser](to func(io.Writer) W) func([]byte) []byte {
	return func(content []byte) []byte {
		var out bytes.Buffer
		w := to(&out)
		must(w.Write(content))
		check(w.Close())
		return out.Bytes()
	}
}

var (
	asGzip  = wrapper(gzip.NewWriter)
	asZlib  = wrapper(zlib.NewWriter)
	asLZ4   = wrapper(lz4.NewWriter)
	asArmor = wrapper(armor.NewWriter)
	asZstd  = wrapper(func(w io.Writer) *zstd.Encoder { return must(zstd.NewWriter(w)) })
	asLZW   = wrapper(func(w io.Writer) io.WriteCloser { return lzw.NewWriter(w, lzw.LSB, 8) })
	ageKey  = must(age.GenerateX25519Identity())
	asAge   = wrapper(func(w io.Writer) io.WriteCloser { return must(age.Encrypt(w, ageKey.Recipient())) })
)

type entry struct {
	name    string
	content []byte
}

func asTar(entries ...entry) []byte {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, e := range entries {
		check(w.WriteHeader(&tar.Header{Name: e.name, Size: int64(len(e.content)), Mode: 0o600}))
		must(w.Write(e.content))
	}
	check(w.Close())
	return out.Bytes()
}

func asZip(entries ...entry) []byte {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, e := range entries {
		must(must(w.Create(e.name)).Write(e.content))
	}
	check(w.Close())
	return out.Bytes()
}

// through returns what a program makes of content.
func through(t *testing.T, content []byte, program ...string) []byte {
	t.Helper()
	if _, err := exec.LookPath(program[0]); err != nil && !required.Is(required.Debian) {
		t.Skipf("%v: install that program", err)
	}
	cmd := exec.CommandContext(t.Context(), program[0], program[1:]...)
	cmd.Stdin = bytes.NewReader(content)
	return must(cmd.Output())
}

func noise(n int) []byte {
	p := make([]byte, n)
	must(rand.Read(p[4:])) // without a magic number
	return p
}

// onDisk writes a file that was complete a minute ago.
func onDisk(t testing.TB, content []byte) string {
	path, before := filepath.Join(t.TempDir(), "backup"), time.Now().Add(-time.Minute)
	check(errors.Join(os.WriteFile(path, content, 0o600), os.Chtimes(path, before, before)))
	return path
}

func withKey(t testing.TB) snapshot.Unpacking {
	return snapshot.Unpacking{AgeIdentity: onDisk(t, []byte("# created: today\n"+ageKey.String()+"\n"))}
}

func fetch(ctx context.Context, t *testing.T, content []byte, o snapshot.Options) (snapshot.Copy, error) {
	s := must(snapshot.Locate(ctx, onDisk(t, content), snapshot.Query{}))
	defer s.Close()
	c, err := s.Fetch(ctx, o)
	if err == nil {
		t.Cleanup(func() { c.File.Close() })
	}
	return c, err
}

func expectWhole(t *testing.T, file, want []byte, u snapshot.Unpacking, layers string) {
	t.Helper()
	c, err := fetch(t.Context(), t, file, snapshot.Options{Unpacking: u})
	if err != nil {
		t.Fatal(err)
	}
	sum, got := sha256.Sum256(file), must(io.ReadAll(io.NewSectionReader(c.File, 0, 1<<30)))
	if !bytes.Equal(got, want) || c.Bytes != int64(len(want)) || c.Packed != layers || c.SHA256 != hex.EncodeToString(sum[:]) {
		t.Errorf("%d bytes, want %d in %q: %+v", len(got), len(want), layers, c)
	}
	if id, err := unwrap.Identify(t.Context(), bytes.NewReader(file), unwrap.Options(u)); err != nil || id.Kind != unwrap.Snapshot || strings.Join(id.Layers, ", ") != layers {
		t.Errorf("got kind %d in %q, %v, want a snapshot in %q", id.Kind, id.Layers, err, layers)
	}
}

// expectError expects an error with a hint, which is a verdict on the file only if unfit is set.
func expectError(t *testing.T, file []byte, u snapshot.Unpacking, unfit bool, want string) {
	t.Helper()
	_, err := fetch(t.Context(), t, file, snapshot.Options{Unpacking: u})
	if err == nil || snapshot.IsUnfit(err) != unfit || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "\nhint: ") {
		t.Errorf("%d bytes: %v\nwant %q; unfit: %v, want %v", len(file), err, want, snapshot.IsUnfit(err), unfit)
	}
}

// Each wrapping is opened, and is found damaged if it is cut off, also behind the snapshot.
func TestEveryWrappingIsOpenedToItsEnd(t *testing.T) {
	db, u := aSnapshot(t, 1000), withKey(t)
	certificate, bare := entry{"pki/ca.crt", noise(900)}, db[:len(db)-sha256.Size]
	k0s := asTar(certificate, entry{"etcd-snapshot.db", db}, entry{"k0s.yaml", []byte("spec: {}\n")})
	for name, c := range map[string]struct {
		layers  string
		file    []byte
		program []string
	}{
		"plain":                      {file: db},
		"kOps":                       {layers: "gzip", file: asGzip(db)},
		"gzip in several members":    {layers: "gzip", file: slices.Concat(asGzip(db[:100]), asGzip(nil), asGzip(db[100:]))},
		"zstd in several frames":     {layers: "zstd", file: slices.Concat(asZstd(db[:100]), asZstd(db[100:]))},
		"lz4":                        {layers: "lz4", file: asLZ4(db)},
		"xz":                         {layers: "xz", file: db, program: []string{"xz", "-1"}},
		"bzip2":                      {layers: "bzip2", file: db, program: []string{"bzip2", "-1"}},
		"Gardener's zlib":            {layers: "zlib", file: asZlib(db)},
		"Gardener's LZW":             {layers: "lzw", file: asLZW(db)},
		"K3s":                        {layers: "zip", file: asZip(entry{"on-demand", db})},
		"zip, the snapshot last":     {layers: "zip", file: asZip(certificate, entry{"backup/x", db})},
		"Deckhouse":                  {layers: "gzip, tar", file: asGzip(asTar(entry{"etcd-backup.snapshot", db}))},
		"k0s":                        {layers: "gzip, tar", file: asGzip(k0s)},
		"tar":                        {layers: "tar", file: k0s},
		"gzip in a tar":              {layers: "tar, gzip", file: asTar(entry{"pki.tar.gz", asGzip(asTar(certificate))}, entry{"x.gz", asGzip(db)})},
		"after a data directory":     {layers: "tar", file: asTar(entry{"member/snap/db", slices.Concat(bare, bare)}, entry{"snapshot.db", db})},
		"before a data directory":    {layers: "tar", file: asTar(entry{"snapshot.db", db}, entry{"member/snap/db", bare})},
		"beside an encrypted secret": {layers: "tar", file: asTar(entry{"token.enc", []byte("Salted__12345678")}, entry{"snapshot.db", db})},
		"talos-backup":               {layers: "age, zstd", file: asAge(asZstd(db))},
		"age with armor":             {layers: "age, gzip, tar", file: asArmor(asAge(asGzip(k0s)))},
	} {
		t.Run(name, func(t *testing.T) {
			if c.program != nil {
				c.file = through(t, c.file, c.program...)
			}
			expectWhole(t, c.file, db, u, c.layers)
			for _, cut := range []int{2, 4, 8, 1024, len(c.file) / 2} {
				expectError(t, c.file[:len(c.file)-cut], u, true, "truncated")
			}
		})
	}
	t.Run("gzip, filled up with zeros", func(t *testing.T) {
		expectWhole(t, append(asGzip(k0s), make([]byte, 700)...), db, u, "gzip, tar")
	})
	t.Run("a wrong checksum of gzip", func(t *testing.T) {
		file := asGzip(k0s)
		file[len(file)-6] ^= 1
		expectError(t, file, u, true, "invalid checksum")
	})
	t.Run("a data directory", func(t *testing.T) {
		file := asGzip(asTar(entry{"etcd/member/wal/0-0.wal", wal}, entry{"etcd/member/snap/db", bare}))
		expectError(t, file, u, true, "no checksum at its end")
		if c, err := fetch(t.Context(), t, file, snapshot.Options{SkipHashCheck: true}); err != nil || c.Bytes != int64(len(bare)) {
			t.Errorf("got %+v, %v, want a copy of %d bytes", c, err, len(bare))
		}
	})
	t.Run("for a preload", func(t *testing.T) {
		path, err := snapshot.File(t.Context(), onDisk(t, asGzip(k0s)), snapshot.Query{}, filepath.Join(t.TempDir(), "copy"))
		if err != nil || !bytes.Equal(must(os.ReadFile(path)), db) {
			t.Errorf("got %q, %v, want a file with the database", path, err)
		}
	})
}

var (
	wal    = []byte("\x04\x00\x00\x00\x00\x00\x00\x84\x08\x04\x10\x00\x00\x00\x00\x00")
	v2Snap = []byte("\x08\xa1\x02\x12\x90\x01\x0a\x80\x01" + `{"Root":{"Path":"/","CreatedIndex":0}}`)
)

func TestDamageToAFileIsNamed(t *testing.T) {
	db, line := aSnapshot(t, 50), []byte("Defaulted container \"etcd\" out of: etcd, init\n")
	for name, c := range map[string]struct {
		file []byte
		kind unwrap.Kind
		want string
	}{
		"a line before":          {slices.Concat(line, db), unwrap.Other, "text before the snapshot"},
		"a line before, gzipped": {asGzip(slices.Concat(line, db)), unwrap.Other, "text before the snapshot"},
		"a line before gzip":     {slices.Concat(line, asGzip(db)), unwrap.Other, "text before the snapshot"},
		"a line behind":          {slices.Concat(db, line), unwrap.Snapshot, "text after the snapshot"},
		"a line behind gzip":     {slices.Concat(asGzip(db), line), unwrap.Snapshot, "such as a log line"},
		"a terminal":             {bytes.ReplaceAll(db, []byte("\n"), []byte("\r\n")), unwrap.Snapshot, "terminal"},
		"v2 data":                {v2Snap, unwrap.Other, "only v2 data"},
		"a v2 backup":            {asGzip(asTar(entry{"member/snap/1-2.snap", v2Snap}, entry{"member/wal/0-0.wal", wal})), unwrap.Damaged, "only v2 data"},
		"a v2 backup's log":      {wal, unwrap.Other, "v2 backup"},
		"an empty one in a tar":  {asTar(entry{"etcd.db", nil}, entry{"ca.crt", line}), unwrap.Damaged, `"etcd.db", but it is empty`},
		"damaged beside whole":   {asTar(entry{"new.db.gz", asGzip(db)[:12]}, entry{"old.db", db}), unwrap.Damaged, "truncated"},
		"certificates":           {asGzip(asTar(entry{"ca.crt", line})), unwrap.Bundle, "contains no etcd snapshot"},
		"certificates, cut off":  {asTar(entry{"ca.crt", line})[:1024], unwrap.Damaged, "truncated"},
		"age without a key":      {asAge(db), unwrap.Locked, "encrypted by age"},
		"age in a tar":           {asTar(entry{"etcd.db.age", asAge(db)}), unwrap.Locked, "encrypted by age"},
		"a message of gpg":       {[]byte("-----BEGIN PGP MESSAGE-----\n\njA0E"), unwrap.Locked, "gpg"},
		"a signature":            {[]byte("-----BEGIN PGP SIGNATURE-----\n\niQ"), unwrap.Other, "it is text"},
		"a binary signature":     {[]byte("\x89\x01\x33\x04\x00\x01\x08\x00"), unwrap.Other, "signature"},
		"a delta":                {asGzip(aDelta()), unwrap.Delta, "Gardener delta"},
		"gzip of nothing":        {asGzip(nil), unwrap.Other, "it is empty"},
	} {
		t.Run(name, func(t *testing.T) {
			expectError(t, c.file, snapshot.Unpacking{}, true, c.want)
			if id, err := unwrap.Identify(t.Context(), bytes.NewReader(c.file), unwrap.Options{}); err != nil || id.Kind != c.kind {
				t.Errorf("kind %d, want %d; %v", id.Kind, c.kind, err)
			}
		})
	}
}

func TestALimitIsNoVerdict(t *testing.T) {
	db, small := aSnapshot(t, 5000), snapshot.Unpacking{MaxBytes: 512 << 10}
	// These are cut off, so only the declared size can be above the limit.
	expectError(t, asGzip(db[:200<<10]), small, false, "the limit is 512 KiB")
	expectError(t, asTar(entry{"log", make([]byte, 1<<20)})[:1024], small, false, "the limit is 512 KiB")
	zeros := entry{"log.tar.gz", asGzip(asTar(entry{"log", make([]byte, 300<<10)}))}
	expectError(t, asTar(zeros, zeros), small, false, "the limit is 512 KiB")
	expectWhole(t, asGzip(db), db, snapshot.Unpacking{MaxBytes: int64(len(db))}, "gzip")
	expectWhole(t, db, db, small, "") // it is not unpacked

	expectError(t, []byte("\x28\xb5\x2f\xfd\x00\xa0\x01\x00\x00"), small, false, "window of more than 128 MiB")
	expectError(t, asTar(entry{"a.db", db}, entry{"b.db", db}), snapshot.Unpacking{}, false, `several snapshots: "a.db" and "b.db"`)
	deep := []byte("text")
	for range 9 {
		deep = asGzip(deep)
	}
	expectError(t, deep, small, false, "more than 8 layers")
}

func TestPostQuantumKeyOpensAnArchive(t *testing.T) {
	db, key := aSnapshot(t, 10), must(age.GenerateHybridIdentity())
	encrypt := wrapper(func(w io.Writer) io.WriteCloser { return must(age.Encrypt(w, key.Recipient())) })
	expectWhole(t, encrypt(db), db, snapshot.Unpacking{AgeIdentity: onDisk(t, []byte(key.String()))}, "age")
}

func TestKeysOfAge(t *testing.T) {
	file := asAge(aSnapshot(t, 10))
	key := func(text string) snapshot.Unpacking { return snapshot.Unpacking{AgeIdentity: onDisk(t, []byte(text))} }
	expectError(t, file, key(must(age.GenerateX25519Identity()).String()), true, "none of the given keys can decrypt it")
	expectError(t, file, snapshot.Unpacking{AgeIdentity: filepath.Join(t.TempDir(), "none")}, false, "no such file")
	for _, misplaced := range []snapshot.Unpacking{{AgeIdentity: ageKey.String()}, {DecryptCommand: "cat " + ageKey.String()}} {
		_, err := fetch(t.Context(), t, file, snapshot.Options{Unpacking: misplaced})
		if err == nil || strings.Contains(err.Error(), ageKey.String()) {
			t.Errorf("a key instead of its path: got %v, want an error without the key", err)
		}
	}
	_, err := fetch(t.Context(), t, file, snapshot.Options{Unpacking: key("my-secret-word")})
	if err == nil || snapshot.IsUnfit(err) || strings.Contains(err.Error(), "my-secret-word") {
		t.Errorf("a malformed key: got %v, want an error that neither blames the backup nor shows the key", err)
	}
}

func TestTheUsersCommandDecrypts(t *testing.T) {
	db := aSnapshot(t, 2000)
	by := func(command string) snapshot.Unpacking { return snapshot.Unpacking{DecryptCommand: command} }
	salted := slices.Concat([]byte("Salted__"), asGzip(db))
	expectWhole(t, salted, db, by("tail -c +9"), "command, gzip")
	expectWhole(t, asTar(entry{"ca.der", noise(900)}, entry{"etcd.db.enc", salted}), db, by("tail -c +9"), "tar, command, gzip")
	expectWhole(t, slices.Concat(noise(8), db), db, by("tail -c +9"), "command")
	expectWhole(t, []byte(base64.StdEncoding.EncodeToString(db)), db, by("base64 -d"), "command")
	expectWhole(t, asGzip(db), db, by("exit 1"), "gzip")
	expectError(t, []byte("Error: denied\n"), by("exit 1"), true, "it is text")
	expectError(t, salted[:len(salted)/2], by("tail -c +9"), true, "truncated")
	expectError(t, salted, by("echo first >&2; echo bad key >&2; exit 2"), false, `exit status 2; its last line: "bad key"`)
	expectError(t, salted, by("tail -c +9; exit 1"), false, "exit status 1")
	expectError(t, slices.Concat(salted[:8], noise(1<<20)), by("tail -c +9; exit 1"), false, "exit status 1")
	expectError(t, salted, by("/nowhere/gpg"), false, "exit status 127")

	t.Run("gpg", func(t *testing.T) {
		gpg := []string{"gpg", "--homedir", t.TempDir(), "--no-autostart", "--batch", "--no-symkey-cache", "--pinentry-mode", "loopback", "--s2k-count", "65536", "--passphrase", "made-up"}
		for _, form := range []string{"--armor", "--no-armor"} {
			file := through(t, db, append(gpg, form, "--symmetric")...)
			expectError(t, file, snapshot.Unpacking{}, true, "gpg")
			expectWhole(t, file, db, by("'"+strings.Join(gpg, "' '")+"' --decrypt"), "command")
		}
	})
}

// The command's child holds a named pipe open, which is read to its end only when the child has ended.
func TestACommandEndsWithItsChildren(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	check(unix.Mkfifo(pipe, 0o600))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		f := must(os.Open(pipe))
		defer f.Close()
		cancel()
		must(io.ReadAll(f))
	}()
	_, err := fetch(ctx, t, []byte("Salted__12345678"), snapshot.Options{Unpacking: snapshot.Unpacking{DecryptCommand: "sleep 600 3>'" + pipe + "' & wait"}})
	if !errors.Is(err, context.Canceled) || snapshot.IsUnfit(err) {
		t.Errorf("got %v, want a cancellation that does not blame the backup", err)
	}
	<-ended
}

// A source that fails says nothing about the file, whichever decoder meets the error.
func TestAnErrorOfTheSourceIsNoDamage(t *testing.T) {
	db, o := aSnapshot(t, 2000), unwrap.Options(withKey(t))
	o.DecryptCommand = "tail -c +9"
	discard := func(r io.Reader, _ []byte) error { _, err := io.Copy(io.Discard, r); return err }
	for n, file := range [][]byte{db, asGzip(asTar(entry{"x", db})), asArmor(asAge(asZstd(db))), asLZ4(db), asZip(entry{"x", db}), slices.Concat([]byte("Salted__"), db)} {
		for _, at := range []int{0, 3, 100, len(file) / 2, len(file) - 1} {
			r := io.MultiReader(bytes.NewReader(file[:at]), iotest.ErrReader(io.ErrUnexpectedEOF))
			if err := unwrap.Extract(t.Context(), r, o, unwrap.Snapshot, discard).Problem; !errors.Is(err, io.ErrUnexpectedEOF) || snapshot.IsUnfit(err) {
				t.Errorf("file %d, at %d: got %v, want an unexpected EOF that does not blame the backup", n, at, err)
			}
		}
	}
}

func TestIdentifyReadsOnlyTheBeginning(t *testing.T) {
	long := slices.Concat(aSnapshot(t, 10), noise(2<<20))
	for n, file := range [][]byte{long, asGzip(asTar(entry{"x", long})), asZip(entry{"x", long})} {
		r := bytes.NewReader(file)
		if id, err := unwrap.Identify(t.Context(), r, unwrap.Options{}); err != nil || id.Kind != unwrap.Snapshot || r.Len() < 1<<20 {
			t.Errorf("file %d: got kind %d with %d bytes unread, %v, want a snapshot with at least 1 MiB unread", n, id.Kind, r.Len(), err)
		}
	}
}

func aDelta() []byte {
	events := []byte(`[{"etcdEvent":{"kv":{"key":"YQ==","mod_revision":7}},"time":"2026-12-18T02:00:00Z"}]`)
	sum := sha256.Sum256(events)
	return append(events, sum[:]...)
}

func TestADeltaIsComparedWithItsChecksum(t *testing.T) {
	whole := aDelta()
	for n, wrap := range []func([]byte) []byte{bytes.Clone, asGzip, asZlib, asLZW} {
		if err := unwrap.VerifyDelta(t.Context(), bytes.NewReader(wrap(whole)), unwrap.Options{}); err != nil {
			t.Errorf("wrapping %d: got %v, want no error", n, err)
		}
		for _, file := range [][]byte{wrap(bytes.Replace(whole, []byte("7"), []byte("8"), 1)), wrap(whole)[:60], wrap(nil)} {
			if err := unwrap.VerifyDelta(t.Context(), bytes.NewReader(file), unwrap.Options{}); !errors.Is(err, dataset.ErrDamaged) {
				t.Errorf("wrapping %d, %q: got %v, want ErrDamaged", n, file, err)
			}
		}
	}
}

// gzip records the size modulo 4 GiB. The test needs as much disk.
func TestAGzipAbove4GiBIsWhole(t *testing.T) {
	needs.Declare(t, needs.CPU)
	db := aSnapshot(t, 10)
	var file bytes.Buffer
	packed, sum := must(gzip.NewWriterLevel(&file, gzip.BestSpeed)), sha256.New()
	both, zeros := io.MultiWriter(packed, sum), make([]byte, 1<<20)
	must(both.Write(db[:len(db)-sha256.Size]))
	for range 4 << 10 {
		must(both.Write(zeros))
	}
	must(packed.Write(sum.Sum(nil)))
	check(packed.Close())
	if c, err := fetch(t.Context(), t, file.Bytes(), snapshot.Options{}); err != nil || c.Bytes != 4<<30+int64(len(db)) {
		t.Errorf("got %+v, %v, want a copy of 4 GiB and %d bytes", c, err, len(db))
	}
}

// Whatever a file is, it gets a kind or an error, and only a database is a snapshot.
func FuzzIdentify(f *testing.F) {
	db := aSnapshot(f, 1)[:8192]
	for _, file := range [][]byte{nil, asGzip(asTar(entry{"x.db", db})), asZip(entry{"a", nil}, entry{"x", asZstd(db)}), asLZ4(db), asLZW(db), asZlib(aDelta())} {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		id, err := unwrap.Identify(t.Context(), bytes.NewReader(file), unwrap.Options{MaxBytes: 1 << 20})
		if err == nil && (id.Kind == 0 || (id.Kind == unwrap.Snapshot) != (id.Problem == nil)) {
			t.Errorf("got kind %d with the problem %v, want a snapshot without a problem, or another kind with one", id.Kind, id.Problem)
		}
	})
}

func TestAnArchiveIsNotReadBeyondASnapshotThatCannotBeKept(t *testing.T) {
	db := aSnapshot(t, 3)
	archive := bytes.NewReader(asTar(entry{"a.db", db}, entry{"b.db", db}))
	diskFull := func(io.Reader, []byte) error { return unix.ENOSPC }
	if got := unwrap.Extract(t.Context(), archive, unwrap.Options{}, unwrap.Snapshot, diskFull).Problem; !errors.Is(got, unix.ENOSPC) {
		t.Errorf("got %v, want %v", got, unix.ENOSPC)
	}
}
