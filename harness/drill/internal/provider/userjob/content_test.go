package userjob

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// The starter job writes several files that are no plain snapshots, and a drill runs it several times.
func TestAFinishedCopyIsExaminedWithoutAWait(t *testing.T) {
	local, err := os.CreateTemp(t.TempDir(), "file")
	if err != nil {
		t.Fatal(err)
	}
	defer local.Close()
	if _, err := local.WriteString("the backup has ended\n"); err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		found, err := new(catalog).examine(t.Context(), local)
		if err != nil || found.problem == "" {
			t.Errorf("got %+v and the error %v, want a file that is no snapshot", found, err)
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("got a wait of %s, want none", waited)
		}
	})
}
