package disks

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
)

func TestAgedDataAreIdentifiedByTheLogFileWithTheDrillsWrites(t *testing.T) {
	const db, history, current = "/d/member/snap/db", "/d/member/wal/" + ageing.HistoryLogFile, "/d/member/wal/" + ageing.CurrentLogFile
	if got := logOf(db, []string{db, history, current}); got != current {
		t.Errorf("got the log %q, want %q", got, current)
	}
	if got := logOf(db, []string{db, history}); got != "" {
		t.Errorf("got the log %q after the current file was deleted, want none", got)
	}
}
