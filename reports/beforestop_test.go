package reports

import (
	"cmp"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// stoppedAfter returns a recovery with one step each second, and a last one that fails.
func stoppedAfter(steps ...harness.StepRecord) (*harness.Evidence, Stop) {
	steps = append(steps, harness.StepRecord{Command: "compact", Output: harness.Output{ExitCode: 1, Stderr: "no argument"}})
	for i := range steps {
		steps[i].Number = i + 1
		steps[i].By = "r.sh"
		steps[i].At = time.Duration(i+1) * time.Second
	}
	ev := &harness.Evidence{Steps: steps, Marks: map[harness.Mark]time.Duration{harness.ProcedureEnded: 10 * time.Second}}
	return ev, Stop{Step: len(steps), Output: "no argument"}
}

func TestOnlyARecentAndLastingErrorIsShownBeforeTheStop(t *testing.T) {
	query := harness.StepRecord{Command: "status", Looks: true, Tolerated: true, Output: harness.Output{ExitCode: 1, Stderr: "wrong flag"}}
	change := harness.StepRecord{Command: "mkdir"}
	for name, c := range map[string]struct {
		steps []harness.StepRecord
		want  string
	}{
		"a query in a pipe":  {[]harness.StepRecord{query}, "wrong flag"},
		"a change between":   {[]harness.StepRecord{query, change}, "wrong flag"},
		"a lost status":      {[]harness.StepRecord{{Command: "ls /b", Output: harness.Output{Stdout: "ls: no such file"}}}, "ls: no such file"},
		"long before":        {[]harness.StepRecord{query, change, change, change}, ""},
		"a successful retry": {[]harness.StepRecord{query, {Command: "status", Looks: true}}, ""},
		"an earlier attempt": {[]harness.StepRecord{{Command: "compact", Output: query.Output}}, ""},
		"an answer":          {[]harness.StepRecord{{Command: "is-active", Output: harness.Output{ExitCode: 3, Stdout: "inactive"}}}, ""},
	} {
		ev, stop := stoppedAfter(c.steps...)
		if got := cmp.Or(failedJustBefore(ev, stop, nil), &FailedChange{}).Output; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAFailedLineOfTheWorkstationIsShownOnce(t *testing.T) {
	ev, stop := stoppedAfter()
	ev.FailedLines = []harness.FailedLine{{Place: "r.sh:2", ExitCode: 2, Output: "ls: no such file", Looks: true}}
	got := failedJustBefore(ev, stop, nil)
	if got == nil || got.Place != "r.sh:2" {
		t.Fatalf("got %+v, want r.sh:2", got)
	}
	if again := failedJustBefore(ev, stop, got); again != nil {
		t.Errorf("got %+v, want nothing that is already shown", again)
	}
}

func TestOnlyARejectionDuringTheStopIsShown(t *testing.T) {
	for at, want := range map[time.Duration]bool{0: false, 5 * time.Second: true, time.Minute: false} {
		ev, stop := stoppedAfter()
		ev.Rejections = []harness.Rejection{{At: at}}
		if got := rejectionDuring(ev, stop) != nil; got != want {
			t.Errorf("at %v: got %v, want %v", at, got, want)
		}
	}
}
