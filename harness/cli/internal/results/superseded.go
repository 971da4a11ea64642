package results

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/document"
)

// EvaluateAll gives every run its full report. It evaluates the evidence of all drills except for superseded passes: those that
// this version of firedrill has reported, and that have passed again since, by the evidence of the later drill. It returns these.
func (c *Collection) EvaluateAll(ctx context.Context, version string) (superseded []*Run, err error) {
	passes := make([]*document.Document, len(c.Runs))
	err = inParallel(ctx, len(c.Runs), func(i int) error {
		passes[i] = c.Runs[i].reportedPass(version)
		return nil
	})
	if err != nil {
		return nil, err
	}

	var newest []*Run // the last reported pass of each drill
	var others []*Run
	successors := map[int]*Run{}
	for i, run := range slices.Backward(c.Runs) {
		if passes[i] == nil {
			others = append(others, run)
			continue
		}
		run.Drill = passes[i].Drill
		if j := slices.IndexFunc(newest, func(later *Run) bool { return later.Settles(run.Document) }); j >= 0 && !run.isEvaluated {
			successors[i] = newest[j]
		} else if j < 0 {
			newest = append(newest, run)
		}
	}
	if err := c.Judge.Evaluate(ctx, slices.Concat(newest, others)...); err != nil {
		return nil, err
	}

	var doubtful []*Run
	for i, later := range successors {
		if run := c.Runs[i]; later.Settles(run.Document) {
			superseded = append(superseded, run)
		} else {
			doubtful = append(doubtful, run)
		}
	}
	return superseded, c.Judge.Evaluate(ctx, doubtful...)
}

// reportedPass returns the full report of a drill with evidence, if all that is known of it says that it passed. Unless the drill
// was evaluated, its report must be of this version, because another may have judged differently.
func (r *Run) reportedPass(version string) *document.Document {
	if !r.HasEvidence() || r.Verdict() != harness.Held {
		return nil
	}
	if r.isEvaluated {
		return &r.Document
	}

	report, err := readReport(r.dir)
	if err != nil || report.Drill != r.Drill.Drill || report.Firedrill != version {
		return nil
	}
	if report.Verdict != harness.Held || harness.Judge(report.Findings, report.Strict) != harness.Held {
		return nil
	}
	report.Directory = r.File
	return &document.Document{Drill: &report}
}
