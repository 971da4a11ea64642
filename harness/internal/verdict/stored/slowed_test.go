package stored

import (
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOtherLoadExcusesAMissedDeadlineOnlyWhileTheRunbookAdvances(t *testing.T) {
	const load = "other programs used 44% of its CPUs"
	for name, c := range map[string]struct {
		load      string
		lines     string // the line that begins at second 0, 10 and so on, or "-"; the deadline is at second 80
		secondRun time.Duration
		want      harness.Verdict
	}{
		"steady progress":           {load, "1 2 3 4 5 6 7 8", 0, harness.Inconclusive},
		"a second run":              {load, "1 2 3 4 1 2 3 4", 35 * time.Second, harness.Inconclusive},
		"a trap after the deadline": {load, "1 2 3 4 5 6 7 8 - - - 9", 0, harness.Inconclusive},
		"a quiet machine":           {"", "1 2 3 4 5 6 7 8", 0, harness.Violated},
		"a loop that waits":         {load, "1 2 3 4 5 4 5 4", 0, harness.Violated},
		"a command that hangs":      {load, "1 2 3 4 5 6", 0, harness.Violated},
		"a long sleep":              {load, "1 2 - - 3 4 5 6", 0, harness.Violated},
	} {
		ev := overdue(failedWith(""))
		ev.Procedure.OtherLoad = c.load
		if c.secondRun != 0 {
			ev.Interruption = &harness.InterruptionRecord{Again: c.secondRun}
		}
		ev.Steps = nil
		for i, line := range strings.Fields(c.lines) {
			if line != "-" {
				ev.Steps = append(ev.Steps, harness.StepRecord{By: "r.sh", Place: "r.sh:" + line, At: time.Duration(10*i) * time.Second})
			}
		}

		found := []harness.Finding{{Check: "service-restored", Kind: harness.Promise, Verdict: harness.Violated}}
		if got := harness.Judge(withExcuse(ev, found), false); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
