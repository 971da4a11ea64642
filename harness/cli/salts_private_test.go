package cli

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
)

func TestConcurrentCommandsCreateOnePrivateSalt(t *testing.T) {
	file := filepath.Join(t.TempDir(), "firedrill", "salt")
	created := make([]salts.Private, 8)
	var group sync.WaitGroup
	for i := range created {
		group.Go(func() {
			var err error
			if created[i], err = salts.EnsurePrivate(file); err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()

	want, err := salts.ReadPrivate(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, got := range created {
		if got != want {
			t.Errorf("got the salt %v, want the stored %v", got, want)
		}
	}
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
		t.Errorf("got %v and %v, want the mode 0600", info, err)
	}
	if entries, _ := os.ReadDir(filepath.Dir(file)); len(entries) != 1 {
		t.Errorf("got the files %v, want only the salt", entries)
	}
}

func TestAnEmptyPrivateSaltIsNotUsed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "salt")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	random, _ := salts.ReadPrivate("")
	if got, err := salts.EnsurePrivate(file); err == nil || got != random || got == (salts.Private{}) {
		t.Errorf("got the salt %v and the error %v, want a random salt and an error", got, err)
	}
}
