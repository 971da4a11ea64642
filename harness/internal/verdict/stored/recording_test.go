package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestRecordingExcusesOnlyADeadlineOfWhichItTookMost(t *testing.T) {
	for _, c := range []struct {
		name      string
		ev        *harness.Evidence
		recording time.Duration
		want      harness.Verdict
	}{
		{"a long loop", overdue(failedWith("")), 70 * time.Second, harness.Inconclusive},
		{"a command that hangs", overdue(failedWith("")), 10 * time.Second, harness.Violated},
		{"a failure after a long loop", failedWith("no such file"), 70 * time.Second, harness.Violated},
	} {
		c.ev.Runbook.Recording = []harness.Period{{To: c.recording}}
		got := withExcuse(c.ev, []harness.Finding{{Check: "service-restored", Kind: harness.Promise, Verdict: harness.Violated}})
		if verdict := harness.Judge(got, false); verdict != c.want {
			t.Errorf("%s: got %v, want %v: %+v", c.name, verdict, c.want, got)
		}
	}
}
