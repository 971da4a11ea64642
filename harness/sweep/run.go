package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Drill runs one drill with the configuration p. It returns an error only if firedrill itself failed. One that wraps
// ErrOtherPlan stops the sweep.
type Drill func(ctx context.Context, p policy.Point, number int, seed int64) (reports.Report, error)

// maxConsecutiveErrors is the number of consecutive internal errors after which a sweep is aborted, because the remaining runs would
// probably fail too.
const maxConsecutiveErrors = 3

// Run executes the missing runs one at a time, and passes progress messages to say. It stores and returns all results, even if
// it returns an error. A run that ends in an internal error is repeated when the sweep is resumed. If ctx ends, the current run
// is discarded unless it has a report.
func (b *Book) Run(ctx context.Context, drill Drill, say func(line string)) (policy.Result, error) {
	err := b.run(ctx, drill, say)
	result := b.Result()
	return result, errors.Join(err, b.write(result))
}

func (b *Book) run(ctx context.Context, drill Drill, say func(string)) error {
	all := tasks(b.head)
	left := missing(all, b.runs)
	if b.Torn != "" {
		say(b.Torn)
	}
	say(fmt.Sprintf("%d of %d runs are left; results are in %s", len(left), len(all), b.dir))
	for _, u := range b.head.Untried {
		say(u.String())
	}
	broken := 0
	for i, t := range left {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		say(fmt.Sprintf("run %d of %d: %s; %d left, %s", len(all)-len(left)+i+1, len(all), t, len(left)-i, estimate(left[i:], b.runs)))
		r, err := b.runTask(ctx, t, drill)
		if err != nil {
			return err
		}
		if err := b.appendRun(r); err != nil {
			return err
		}
		if b.head.Etcd != "" && !b.told {
			b.told = true
			if err := b.write(b.Result()); err != nil { // for a later resume
				return err
			}
		}
		say("  " + outcome(r, b.head.MeasuresLoss(t.Point)))
		broken++
		if r.Broke == "" {
			broken = 0
			say("  so far: " + summarizeRuns(b.Result()))
		}
		if broken == maxConsecutiveErrors {
			return fmt.Errorf("firedrill broke in %d consecutive runs; the last error was: %s", broken, r.Broke)
		}
	}
	return nil
}

// runTask executes a single run. It returns an error only if ctx ended, or if the run has other inputs or another etcd version than
// earlier runs.
func (b *Book) runTask(ctx context.Context, t task, drill Drill) (policy.Run, error) {
	begun := time.Now()
	var report reports.Report
	err := crew.Surely(func() (err error) {
		report, err = drill(ctx, t.Point, t.number, t.seed)
		return err
	})
	took := time.Since(begun)
	if err != nil && (ctx.Err() != nil || errors.Is(err, ErrOtherPlan)) {
		return policy.Run{}, err
	}
	if err != nil {
		return policy.Run{Point: t.Point, Number: t.number, Seed: t.seed, Started: begun.UTC(), Took: took.Milliseconds(), Broke: err.Error()}, nil
	}
	if b.head.Etcd == "" {
		b.head.Etcd = report.EtcdVersion
	}
	if is := report.EtcdVersion; is != "" && is != b.head.Etcd {
		return policy.Run{}, hint.Add(fmt.Errorf("%w:\n  etcd is %s, but was %s: measurements of the two versions would be mixed",
			ErrOtherPlan, is, b.head.Etcd), "resume with the original etcd version, or start a new sweep with --out DIR")
	}
	b.head.VersionMismatch = cmp.Or(report.VersionMismatch, b.head.VersionMismatch)
	r := policy.Plan{Policy: b.head.Policy, Sweep: b.head.Sweep}.NewRun(t.Point, t.number, report, took)
	r.Seed = t.seed
	if !b.head.MeasuresLoss(t.Point) {
		r.Loss = nil // it shows how long the drill prepared the fault, and nothing about the policy
	}
	isAdded := !slices.Contains(b.head.Sweep.Sizes, t.Size)
	if isAdded && b.head.OwnData != nil && r.Verdict == harness.Violated {
		r.Verdict = harness.Inconclusive // the recovery may depend on the user's keys, which this drill did not have
	}
	return r, nil
}
