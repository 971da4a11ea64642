package extract

import (
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
)

// tryIn runs an extraction whose output and temporary files are in dir, and checks that a failure leaves nothing there.
func tryIn(ctx context.Context, t *testing.T, dir string, o Options) error {
	t.Helper()
	t.Setenv("TMPDIR", dir)
	o.Out = filepath.Join(dir, "out")
	o.Limits = defaultLimits
	o.Prefixes = []string{"/app/"}
	_, err := Run(ctx, o)
	if left, _ := os.ReadDir(dir); err != nil && len(left) > 0 {
		t.Errorf("after %v: got the files %v, want none", err, left)
	}
	must(t, os.RemoveAll(o.Out))
	return err
}

func writeOld(t *testing.T, path string, content []byte) {
	t.Helper()
	must(t, os.WriteFile(path, content, 0o600))
	must(t, os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour))) // a new file may still be growing
}

func TestDamagedSnapshotsLeaveNoFile(t *testing.T) {
	good := generated(t, 200, 100)
	whole, err := os.ReadFile(good)
	must(t, err)
	flipped := slices.Clone(whole)
	flipped[len(whole)/2]++
	bad := filepath.Join(t.TempDir(), "bad.db")
	for want, content := range map[string][]byte{"truncated": whole[:20_000], "empty": nil, "checksum": flipped, "is text": []byte("no space left\n")} {
		writeOld(t, bad, content)
		for _, o := range []Options{{Backup: bad}, {Backup: good, Against: bad}} {
			if err := tryIn(t.Context(), t, t.TempDir(), o); !snapshot.IsUnfit(err) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), bad) {
				t.Errorf("got %v, want an error with %q and the file's name", err, want)
			}
		}
	}
}

// etcd computes the checksum from the pages as they are, so it does not protect against a damaged disk.
func TestDamagedPagesGiveAnErrorAndNoCrash(t *testing.T) {
	whole, err := os.ReadFile(generated(t, 200, 100))
	must(t, err)
	dir := t.TempDir()
	bad := filepath.Join(t.TempDir(), "bad.db")
	random := rand.New(rand.NewPCG(1, 2))
	refused := 0
	for range 300 {
		pages := slices.Clone(whole[:len(whole)-sha256.Size])
		for range 3 {
			pages[random.IntN(len(pages)/4096)*4096+random.IntN(1<<random.IntN(13))] = byte(random.Uint32()) // mostly in headers
		}
		sum := sha256.Sum256(pages)
		writeOld(t, bad, append(pages, sum[:]...))
		err := tryIn(t.Context(), t, dir, Options{Backup: bad})
		if snapshot.IsUnfit(err) {
			refused++
		} else if err != nil && !errors.Is(err, ErrNotInBackup) {
			t.Errorf("got %v, want success or an error about damage", err)
		}
	}
	if refused < 100 {
		t.Errorf("got %d refusals, want at least 100", refused)
	}
}

// afterAFile is a context that calls do when the first file has been written.
type afterAFile struct {
	context.Context
	do      func()
	pattern string
}

func (c afterAFile) Err() error {
	if written, _ := filepath.Glob(c.pattern); len(written) > 0 {
		c.do()
	}
	return c.Context.Err()
}

func TestInterruptionLeavesNoFile(t *testing.T) {
	backup := generated(t, 3*DefaultOperations, 10)
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := tryIn(afterAFile{ctx, cancel, dir + "/.out.*/*.txn"}, t, dir, Options{Backup: backup}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the interruption", err)
	}
}

func TestBackupThatChangesMeanwhileLeavesNoFile(t *testing.T) {
	backup := generated(t, 3*DefaultOperations, 10)
	dir := t.TempDir()
	touch := func() { _ = os.Chtimes(backup, time.Time{}, time.Now().Add(time.Hour)) } // a failure shows below
	if err := tryIn(afterAFile{t.Context(), touch, dir + "/.out.*/*.txn"}, t, dir, Options{Backup: backup}); err == nil || !strings.Contains(err.Error(), "has changed") {
		t.Errorf("got %v, want an error about the change", err)
	}
}

func TestGitIgnoresTheOutput(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	add := exec.Command("sh", "-c", "git init --quiet && git add -A && git ls-files")
	add.Dir = filepath.Dir(extracted(t, Options{Backup: generated(t, 1, 10), Prefixes: []string{"/app/"}}).Written)
	if staged, err := add.Output(); err != nil || len(staged) > 0 {
		t.Errorf("got %v and the staged files %q, want none", err, staged)
	}
}

func TestOutputIsPrivateAndReplacesNothing(t *testing.T) {
	o := Options{Backup: generated(t, 1, 10), Prefixes: []string{"/app/"}, Limits: defaultLimits}
	written := extracted(t, o).Written
	must(t, filepath.Walk(written, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v, want it private", path, info.Mode())
		}
		return err
	}))

	dangling := filepath.Join(t.TempDir(), "link")
	must(t, os.Symlink("absent", dangling))
	for _, o.Out = range []string{written, t.TempDir(), o.Backup, dangling, dangling + "/"} {
		if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), "already exists") {
			t.Errorf("--out %s: got %v, want a refusal", o.Out, err)
		}
	}

	late, err := newDirectory(filepath.Join(t.TempDir(), "out"))
	must(t, err)
	must(t, os.Mkdir(late.path, 0o755))
	if err := late.commit(t.Context()); !errors.Is(err, fs.ErrExist) {
		t.Errorf("got %v for a directory that appeared meanwhile, want a refusal", err)
	}
}
