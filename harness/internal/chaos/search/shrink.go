package search

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// replays is how often the shrunk schedule is rerun to measure its reproducibility. Runs during shrinking would bias that
// measurement, because shrinking selects the runs that reproduced.
const replays = 4

// shrink returns the smallest schedule that it finds with the same violated check. It keeps the evidence of that schedule and
// of the original.
func (s *search) shrink(ctx context.Context, found attempt) reports.SearchViolation {
	v := reports.SearchViolation{Check: found.violated().Check, Seed: found.schedule.Seed, Original: len(found.schedule.Events)}
	best := found
	if s.ShrinkFor > 0 && ctx.Err() == nil {
		s.say("shrinking the failing schedule for up to %v; Ctrl-C keeps the smallest schedule so far", s.ShrinkFor)
		best = s.smallest(ctx, found, &v)
		v.Replays, v.Reproduced = s.replay(ctx, best.schedule, v.Check)
	}
	v.Events = best.schedule.Lines()
	v.Members = best.schedule.Members
	v.Aged = best.schedule.Aged
	v.Detail = best.finding(v.Check).Detail
	v.Report = best.report
	if played := best.report.Schedule; played != nil {
		v.LastWords = played.Crashes
	}
	return v
}

// smallest tries candidates until none is left or the time is over, and counts them in v.
func (s *search) smallest(ctx context.Context, found attempt, v *reports.SearchViolation) (best attempt) {
	ctx, cancel := context.WithTimeout(ctx, s.ShrinkFor)
	defer cancel()
	var mu sync.Mutex // guards shrinker, best and v
	shrinker := schedule.NewShrinker(found.schedule, s.Limits.Members == 0)
	best = found
	judged := true // no candidate has been inconclusive so far
	s.inParallel(func() bool {
		mu.Lock()
		c, ok := shrinker.Next()
		mu.Unlock()
		if !ok || ctx.Err() != nil {
			return false
		}
		a := s.run(ctx, c.Schedule)
		mu.Lock()
		defer mu.Unlock()
		if a.err == nil {
			v.Candidates++
			s.say("candidate with %s: %s", words.Count(len(c.Schedule.Events), "event"), a.shows(v.Check))
		}
		judged = judged && a.report.Verdict != harness.Inconclusive
		if a.violates(v.Check) && shrinker.Reproduced(c) {
			best, a = a, best
		}
		if a.dir != found.dir {
			s.dismiss(a)
		}
		return true
	})
	v.Minimal = judged && ctx.Err() == nil
	return best
}

// replay runs a schedule several times, and counts the drills that violate a check.
func (s *search) replay(ctx context.Context, shrunk harness.Schedule, check string) (drills, violated int) {
	var begun, judged, reproduced atomic.Int64
	s.inParallel(func() bool {
		if begun.Add(1) > replays || ctx.Err() != nil {
			return false
		}
		a := s.run(ctx, shrunk)
		s.dismiss(a)
		if a.report.Verdict != harness.Inconclusive {
			s.say("replay %d of %d: %s", judged.Add(1), replays, a.shows(check))
		}
		if a.violates(check) {
			reproduced.Add(1)
		}
		return true
	})
	return int(judged.Load()), int(reproduced.Load())
}

// shows describes a drill's result for one check, for progress output.
func (a attempt) shows(check string) string {
	switch {
	case a.violates(check):
		return "failed again"
	case a.report.Verdict == harness.Violated:
		return "failed " + a.violated().Check + " instead"
	}
	return a.report.Verdict.Word()
}
