package batch

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestOnlyTheUntimedPartsOfDrillsOverlap(t *testing.T) {
	for name, c := range map[string]struct {
		verbose bool
		second  string
		want    string
	}{
		"a batch":        {false, "b", "start a, fault a, start b, end a, fault b, start c, end b, fault c, end c"},
		"an early error": {false, "broken", "start a, fault a, start broken, end a, error, start c, fault c, end c"},
		"--verbose":      {true, "b", "start a, fault a, end a, start b, fault b, end b, start c, fault c, end c"},
	} {
		synctest.Test(t, func(t *testing.T) {
			events := make(chan string, 100)
			r := Runner{Console: &console.Console{Out: io.Discard, Err: errorLines(events), Verbose: c.verbose}, Runtime: namedRuntime{}, Parallel: 1}
			r.Drill = func(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
				events <- "start " + sc.Name
				if sc.Name == "broken" {
					return reports.Report{}, errors.New("the hosts do not boot")
				}
				o.AwaitTurn()
				events <- "fault " + sc.Name
				if o.PassTurn != nil {
					o.PassTurn()
				}
				<-time.After(time.Minute) // the post-recovery tests, in simulated time
				events <- "end " + sc.Name
				return reports.Report{Scenario: sc.Name, Verdict: harness.Held}, nil
			}

			var round []Job
			for _, scenario := range []string{"a", c.second, "c"} {
				round = append(round, Job{Scenario: harness.Scenario{Name: scenario}})
			}
			jobs, err := Plan(round, 1, Shard{})
			if err != nil {
				t.Fatal(err)
			}
			r.Run(t.Context(), jobs...)

			close(events)
			var got []string
			for event := range events {
				got = append(got, event)
			}
			if strings.Join(got, ", ") != c.want {
				t.Errorf("%s: got %q, want %q", name, strings.Join(got, ", "), c.want)
			}
		})
	}
}

// errorLines receives "error" when a drill's error is printed.
type errorLines chan string

func (e errorLines) Write(text []byte) (int, error) {
	if strings.Contains(string(text), "do not boot") {
		e <- "error"
	}
	return len(text), nil
}
