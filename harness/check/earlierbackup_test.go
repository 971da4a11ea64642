package check_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func TestABackupOfAnEarlierDrillIsAnOlderBackup(t *testing.T) {
	for name, c := range map[string]struct {
		data  harness.DataOrigin
		keys  int64
		kept  string // a key of this drill that is still there
		older bool
	}{
		"an earlier backup":     {harness.OtherData, 100, "", true},
		"an empty backup":       {harness.OtherData, 0, "", false},
		"keys in a new cluster": {harness.NoData, 100, "", false},
		"some of the new keys":  {harness.OtherData, 100, "g0/probe/k0", false},
	} {
		for _, judge := range []harness.Check{check.CutAtSnapshot{}, undone} {
			ev, b := honest()
			rightRestored(ev, b)
			maps.DeleteFunc(b.final, func(key string, _ *harness.KeyState) bool { return !strings.HasPrefix(key, "g2/") && key != c.kept })
			ev.DatasetAfter.Keys = c.keys
			ev.Starts = []harness.HostStart{{Host: "m1", At: replacedAt, EtcdStart: &harness.EtcdStart{Data: c.data}}}

			got := judge.Judge(ev)
			if got.Verdict != harness.Violated || (got.Outcome == harness.OlderBackup) != c.older {
				t.Errorf("%s, %s: got %+v, want a violation, and an older backup: %t", name, judge.Name(), got, c.older)
			}
		}
	}
}
