package privatedir_test

import (
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/privatedir"
)

func TestDirectoryIsPrivateAndLeavesNothing(t *testing.T) {
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	dir, err := privatedir.Create("0123abcd")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir.Path(), "backup.db"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	if info, err := os.Stat(dir.Path()); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("got %v and the error %v, want a directory with mode 0700", info, err)
	}
	if err := dir.CheckSpace(1); err != nil {
		t.Errorf("got %v for one byte, want no error", err)
	}
	if err := dir.CheckSpace(math.MaxInt64); err == nil || !strings.Contains(err.Error(), dir.Path()) {
		t.Errorf("got %v for more bytes than a disk has, want an error that names the directory", err)
	}

	if err := dir.Remove(); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(tmp); err != nil || len(left) > 0 {
		t.Errorf("got %v and the error %v in TMPDIR, want nothing", left, err)
	}
}

func TestAwaitWaitsForTheOwner(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	first, err := privatedir.Create("shared")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := privatedir.Await(ctx, "shared", cancel); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v while the owner has the directory, want it to wait until it is cancelled", err)
	}
	second, err := privatedir.Await(t.Context(), "shared", func() { _ = first.Remove() })
	if err != nil {
		t.Fatal(err)
	}
	if err := second.Remove(); err != nil {
		t.Error(err)
	}
}

func TestAwaitReplacesTheDirectoryOfAKilledOwner(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	killed := filepath.Join(owner.DefaultBase(), "shared-data")
	if err := errors.Join(os.MkdirAll(filepath.Join(killed, privatedir.Name, "old"), 0o700), os.WriteFile(filepath.Join(killed, owner.LockFile), nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	dir, err := privatedir.Await(t.Context(), "shared", func() { t.Error("it waits for a dead owner") })
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Remove()
	if left, err := os.ReadDir(dir.Path()); err != nil || len(left) > 0 {
		t.Errorf("got %v and the error %v, want an empty directory", left, err)
	}
}
