package manual

import (
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// typedLines has the lines that players have typed, and that are still running.
type typedLines struct {
	players sync.Map // by the number of the step
}

// begin adds a line until end is called. A line that opens a shell does not count, because only bash reports what is typed in it.
func (t *typedLines) begin(line harness.StepRecord) (end func()) {
	opensShell := func(c shellscan.Call) bool { return c.Is(shellscan.OpensShell) && !c.Fed }
	if !slices.ContainsFunc(shellscan.Calls(line.Command), opensShell) {
		t.players.Store(line.Number, line.By)
	}
	return func() { t.players.Delete(line.Number) }
}

// runs reports whether a step is part of one of the lines. An operation may have been typed, because it reports no line.
func (t *typedLines) runs(step harness.StepRecord) bool {
	for _, player := range t.players.Range {
		if player == step.By {
			return step.Kind != harness.StepOperation
		}
	}
	return false
}
