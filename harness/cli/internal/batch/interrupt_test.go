package batch

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Each step of a recovery that held is interrupted, a long one in its middle too. An outcome that was not seen is tried
// once more, sooner.
func TestEachStepIsInterrupted(t *testing.T) {
	var tried []string
	r := Runner{Console: &console.Console{Out: io.Discard, Err: io.Discard}, Runtime: namedRuntime{}, Parallel: 1}
	r.Drill = func(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		tried = append(tried, fmt.Sprintf("%s at %s, %d of %d", sc.Name, o.Interrupt, o.Batch.Drill, o.Batch.Drills()))
		if o.Interrupt.After > 0 && !o.Interrupt.Power {
			return reports.Report{Interruption: &reports.Interruption{Outcome: reports.NotSeen}}, nil
		}
		return reports.Report{}, nil
	}
	steps := []reports.Step{{Number: 1, Attempts: 1, Took: 5}, {Number: 2, Host: "m1", Attempts: 1, At: 5, Took: 800}}
	jobs := []Job{{Scenario: harness.Scenario{Name: "violated"}}, {Scenario: harness.Scenario{Name: "held"}}}
	before := []render.Outcome{{Report: reports.Report{Verdict: harness.Violated, Steps: steps}}, {Report: reports.Report{Verdict: harness.Held, Steps: steps}}}

	outcomes, planned := r.InterruptEach(t.Context(), jobs, before, func(harness.Scenario, drill.Options) error { return nil })
	want := []string{
		"held at 1, 1 of 5", "held at 2, 2 of 5", "held at 2:400ms, 3 of 5", "held at 2:power, 4 of 5", "held at 2:400ms:power, 5 of 5",
		"held at 2:100ms, 1 of 1",
	}
	if !slices.Equal(tried, want) || len(outcomes) != len(want) || planned != len(want) {
		t.Errorf("%d outcomes of %d planned drills:\n%s", len(outcomes), planned, strings.Join(tried, "\n"))
	}
}

func TestAnEarlierInterruptionReplacesOneThatCameTooLate(t *testing.T) {
	r := Runner{Console: &console.Console{Out: io.Discard, Err: io.Discard}, Runtime: namedRuntime{}, Parallel: 1}
	r.Drill = func(_ context.Context, _ harness.Runtime, _ harness.Scenario, o drill.Options) (reports.Report, error) {
		if o.Interrupt.After < longStep/10 {
			return reports.Report{Verdict: harness.Held}, nil
		}
		return reports.Report{
			Procedure:    reports.Procedure{Outcome: "completed"},
			Interruption: &reports.Interruption{After: 400, At: 9000, Outcome: reports.NotSeen},
			Strict:       true,
			Findings: []harness.Finding{
				{Check: "procedure-completed", Kind: harness.Promise},
				{Check: "backups-spread", Kind: harness.Hazard, Verdict: harness.Violated, Accepted: true},
			},
		}, nil
	}
	before := []render.Outcome{{Report: reports.Report{Verdict: harness.Held, Steps: []reports.Step{{Number: 1, Attempts: 1, Took: 800}}}}}

	outcomes, planned := r.InterruptEach(t.Context(), []Job{{}}, before, func(harness.Scenario, drill.Options) error { return nil })
	notHeld := func(o render.Outcome) bool { return o.Report.Verdict != harness.Held }
	if len(outcomes) != 2 || planned != 2 || slices.ContainsFunc(outcomes, notHeld) {
		t.Errorf("got %+v of %d planned drills, want two of two that held", outcomes, planned)
	}
}

type namedRuntime struct{ harness.Runtime }

func (namedRuntime) Name() string { return "process" }
