package drill_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// A runbook reaches hosts by a socket below TMPDIR, so too long a path is refused before anything starts.
func TestLongTempDirIsRefusedForARunbook(t *testing.T) {
	documented, byRunbook := crash(), byHand(t, "true")
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), strings.Repeat("x", 90)))
	if err := drill.Validate(documented, drill.Options{}); err != nil {
		t.Error(err)
	}
	if err := drill.Validate(byRunbook, drill.Options{AllowUnsafeRunbook: true}); err == nil || !strings.Contains(err.Error(), "\nhint: set TMPDIR to a directory with a shorter path") {
		t.Error(err)
	}
}
