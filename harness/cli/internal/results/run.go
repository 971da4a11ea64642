package results

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
)

const evidenceFile = "evidence.json"

// Run is a drill, a game day, a rehearsal or a sweep. Until it has been evaluated, a drill may be only a summary, and its verdict
// must not be trusted.
type Run struct {
	document.Document
	Absence Absence
	Damage  error  // why the evidence cannot be evaluated
	Home    string // the directory of results that has the run; set for rehearsals

	dir         string // has the evidence of a drill; "": there is only its report
	isEvaluated bool
}

// Absence says why a run of the history has no result. It is empty for a stored run.
type Absence string

// The reasons for a missing result.
const (
	Deleted    Absence = "was deleted"
	Unfinished Absence = "ended without a result"
)

// Started returns when the run began.
func (r *Run) Started() time.Time {
	switch {
	case r.Rehearsal != nil:
		return r.Rehearsal.Started
	case r.Sweep != nil:
		return r.Sweep.Started
	}
	return r.Drill.Started
}

// Verdict returns the run's verdict.
func (r *Run) Verdict() harness.Verdict {
	switch {
	case r.Rehearsal != nil:
		return r.Rehearsal.Verdict
	case r.Sweep != nil:
		return r.Sweep.Verdict()
	}
	return r.Drill.Verdict
}

// HasEvidence reports whether a drill was found with its directory.
func (r *Run) HasEvidence() bool { return r.dir != "" }

// Judge evaluates the evidence in the directory of a drill.
type Judge func(dir string) (reports.Report, error)

// Evaluate replaces the reports of runs by those that follow from their evidence. No run may be listed twice.
func (judge Judge) Evaluate(ctx context.Context, runs ...*Run) error {
	return inParallel(ctx, len(runs), func(i int) error {
		judge.evaluate(runs[i])
		return nil
	})
}

func (judge Judge) evaluate(r *Run) {
	switch {
	case r.isEvaluated, r.Absence != "", r.Sweep != nil:
	case r.Rehearsal != nil:
		r.Rehearsal.Verdict = confirmed(r.Rehearsal.Verdict, r.Rehearsal.Findings, false)
	case !r.HasEvidence():
		r.Drill.Verdict = confirmed(r.Drill.Verdict, r.Drill.Findings, r.Drill.Strict)
	default:
		judge.evaluateEvidence(r)
	}
	r.isEvaluated = true
}

func (judge Judge) evaluateEvidence(r *Run) {
	report, err := judge(r.dir)
	if err == nil && report.Drill != r.Drill.Drill {
		err = fmt.Errorf("the evidence is of drill %s, not of %s", report.Drill, r.Drill.Drill)
	}

	if err == nil {
		r.Drill = &report
	} else if r.Drill.Verdict == harness.Held {
		r.Drill.Verdict = harness.Inconclusive
	}
	r.Damage = err
	r.Drill.Directory = r.File
}

// confirmed returns a stored verdict, unless it is a pass that the findings contradict.
func confirmed(verdict harness.Verdict, findings []harness.Finding, strict bool) harness.Verdict {
	if verdict == harness.Held && len(findings) > 0 {
		return harness.Judge(findings, strict)
	}
	return verdict
}

// maxParallel limits the memory for evaluating large operation logs.
const maxParallel = 8

// inParallel calls do for each number below n, and returns the first error.
func inParallel(ctx context.Context, n int, do func(int) error) error {
	var group errgroup.Group
	group.SetLimit(min(runtime.GOMAXPROCS(0), maxParallel))
	for i := range n {
		group.Go(func() error {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return crew.Surely(func() error { return do(i) })
		})
	}
	return group.Wait()
}
