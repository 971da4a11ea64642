package bastion

import (
	"bytes"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestPrintBackups(t *testing.T) {
	var out bytes.Buffer
	at := func(second int) time.Time { return time.Date(2026, 3, 1, 12, 0, second, 0, time.UTC) }
	err := PrintBackups(&out, []KeptBackup{
		{Name: "backup-004.db", Finished: at(4), Age: time.Second, Revision: 4800, Keys: 2001, Hash: "1a", Bytes: 30, Changed: "it has 0 bytes instead of 30", Unverified: true},
		{Name: "backup-003.db", Finished: at(3), Age: time.Second, Revision: 4790, Keys: 2001, Hash: "1a", Bytes: 30, Unseen: "503 SlowDown"},
		{Name: "backup-002.db", Finished: at(2), Age: 1234567 * time.Microsecond, Revision: 4711, Keys: 2000, Hash: "1a2b3c4d", Bytes: 2_101_280},
		{Name: "backup-001.db", Finished: at(1), Age: time.Minute, Revision: 1, Keys: 0, Hash: "0", Bytes: 20_512, Unverified: true},
	}, false)
	if err != nil {
		t.Fatal(err)
	}
	want := `NAME           AGE   REVISION  KEYS  HASH      BYTES    FINISHED
backup-004.db  1s    4800      2001  1a        30       2026-03-01T12:00:04Z  CHANGED since it was stored: it has 0 bytes instead of 30; not verified
backup-003.db  1s    4790      2001  1a        30       2026-03-01T12:00:03Z  cannot be read now: 503 SlowDown
backup-002.db  1.2s  4711      2000  1a2b3c4d  2101280  2026-03-01T12:00:02Z
backup-001.db  1m0s  1         0     0         20512    2026-03-01T12:00:01Z  not verified
`
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Error(diff)
	}
}
