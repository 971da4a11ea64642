package workstation

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxFailedLines is how many failed commands of the workstation are kept. The first ones explain the others.
const maxFailedLines = 100

// failedLines collects the workstation's commands whose last run failed. They need a separate record, because on the
// workstation only calls of etcd's tools are steps.
type failedLines struct {
	now func() time.Duration

	mu    sync.Mutex
	lines []harness.FailedLine
}

// begin is trace.begin for the workstation.
func (f *failedLines) begin(step realstep.Step) (end func(*realstep.Result)) {
	line := harness.FailedLine{At: f.now()}
	return func(r *realstep.Result) {
		if r == nil {
			return
		}
		line.StepFailure = harness.StepFailure{Place: placeOf(step.Place), Command: step.Command, Expanded: r.Expanded, ExitCode: r.Code, Output: r.Stdout}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.lines = slices.DeleteFunc(f.lines, func(l harness.FailedLine) bool {
			return l.Place == line.Place && l.Command == line.Command && l.Expanded == line.Expanded
		})
		lostStatus := r.Code == 0 && words.OwnError(cmp.Or(r.Expanded, step.Command), r.Stdout) != ""
		line.Tolerated = r.Tolerated || lostStatus
		if (r.Code != 0 || lostStatus) && len(f.lines) < limitFor(line) {
			line.Looks = !command.Changes(step.Call(""))
			f.lines = append(f.lines, line)
		}
	}
}

// limitFor returns the number of kept lines at which a failure is dropped. Tolerated failures leave room for the others.
func limitFor(line harness.FailedLine) int {
	if line.Tolerated {
		return maxFailedLines / 2
	}
	return maxFailedLines
}

// withoutSteps returns the failed commands, except those that only passed on the exit status of a step, as ssh does.
func (f *failedLines) withoutSteps(steps []harness.StepRecord) []harness.FailedLine {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(f.lines), func(l harness.FailedLine) bool {
		return slices.ContainsFunc(steps, func(s harness.StepRecord) bool {
			return s.Kind == harness.StepCommand && s.Place == l.Place && s.Output.ExitCode == l.ExitCode
		})
	})
}
