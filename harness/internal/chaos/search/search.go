package search

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Options describe a search. drill.Chaos explains them.
type Options struct {
	Limits         schedule.Limits
	Seed           int64
	Shard, Shards  int
	For, ShrinkFor time.Duration
	Parallel       int
	Out            string

	Drill func(ctx context.Context, s harness.Schedule, out string) (reports.Report, error)
	// DelayExplains reports whether a delay of this machine can explain why a drill is inconclusive.
	DelayExplains func(reports.Report) bool
	Progress      func(line string)
}

// Schedule returns the n-th schedule of this shard, counting from 0. Seeds are assigned to the shards round-robin.
func (o Options) Schedule(n int) harness.Schedule {
	return schedule.Generate(o.Seed+int64(n*max(o.Shards, 1)+max(o.Shard-1, 0)), o.Limits)
}

// maxOpen is the number of inconclusive schedules after which a search stops, because something is wrong with the machine or
// the flags.
const maxOpen = 3

// search is a running search.
type search struct {
	Options
	evidence *evidence
	started  time.Time

	mu     sync.Mutex // guards the rest, and the calls of Progress
	result reports.Search
	begun  int      // the number of schedules started
	found  *attempt // the first violated drill
}

// Run performs the search, and returns the result so far if ctx is done. It returns an error only for problems with the
// evidence directory.
func Run(ctx context.Context, o Options) (reports.Search, error) {
	s := &search{Options: o, started: time.Now()}
	s.result = reports.Search{Schema: reports.SearchSchema, Seed: o.Seed, Started: s.started, Shard: o.Shard, Shards: o.Shards}
	for _, kind := range schedule.Kinds() {
		s.result.Kinds = append(s.result.Kinds, reports.KindTally{Kind: kind, CannotRun: o.Limits.WhyNot(kind)})
	}
	var err error
	if s.evidence, err = newEvidence(o.Out, s.started); err != nil {
		return reports.Search{}, err
	}
	s.explore(ctx)
	end := reports.Search{Took: time.Since(s.started).Milliseconds()}
	if s.found != nil {
		end.Violations = append(end.Violations, s.shrink(ctx, *s.found))
	}
	end.Interrupted = ctx.Err() != nil
	s.result.Add(end)
	return s.result, s.evidence.close()
}

// inParallel starts s.Parallel workers, each of which calls work until it returns false.
func (s *search) inParallel(work func() (more bool)) {
	var workers crew.Crew
	for range s.Parallel {
		workers.Go(func() {
			for more := true; more; {
				more = work()
			}
		})
	}
	workers.Wait()
}

// explore runs schedules. The first violation ends the other drills.
func (s *search) explore(ctx context.Context) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	s.inParallel(func() bool {
		next, ok := s.next()
		if ok && ctx.Err() == nil && s.judge(ctx, next) == harness.Violated {
			stop()
		}
		return ok && ctx.Err() == nil
	})
}

// next returns the next schedule; ok is false if the search is over.
func (s *search) next() (_ harness.Schedule, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	hopeless := len(s.result.Open()) >= maxOpen || (s.result.Held == 0 && s.result.Broke())
	if hopeless || (s.begun > 0 && time.Since(s.started) >= s.For) {
		return harness.Schedule{}, false
	}
	s.begun++
	return s.Schedule(s.begun - 1), true
}

// judge runs a schedule, and adds it to the result. A drill without a verdict is repeated once, if mayRepeat allows it.
func (s *search) judge(ctx context.Context, next harness.Schedule) harness.Verdict {
	a := s.run(ctx, next)
	if a.unjudged() && !s.mayRepeat(a) {
		s.say("seed %d: no verdict: %s", next.Seed, words.FirstLine(a.reason()))
		s.addUnjudged(a, false)
		return harness.Inconclusive
	}
	if first := a; first.unjudged() {
		s.say("seed %d: no verdict, retrying: %s", next.Seed, words.FirstLine(first.reason()))
		a = s.run(ctx, next)
		if a.unjudged() {
			s.say("seed %d: no verdict again: %s", next.Seed, words.FirstLine(a.reason()))
		}
		if a.unjudged() && a.err != nil { // report the attempt with an internal error, which is more serious
			first, a = a, first
		}
		s.addUnjudged(first, a.report.Verdict != harness.Inconclusive)
	}
	switch {
	case a.report.Verdict == harness.Held:
		s.addHeld(a)
	case a.report.Verdict == harness.Violated && s.setFound(a):
		s.say("seed %d: failed %s", next.Seed, a.violated().Check)
	default:
		s.dismiss(a)
	}
	return a.report.Verdict
}

// mayRepeat reports whether an inconclusive drill may be retried. Retrying unconditionally could hide a rare hang of etcd.
func (s *search) mayRepeat(a attempt) bool {
	if a.err != nil { // a deadline error is suspicious, because timeouts explained by overload are not returned as errors
		return !errors.Is(a.err, context.DeadlineExceeded)
	}
	return s.DelayExplains(a.report)
}

// dismiss removes a drill's evidence, unless the drill is the first example of a violation other than the one being shrunk.
func (s *search) dismiss(a attempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := func(o reports.OtherViolation) bool { return a.violates(o.Check) }
	if a.report.Verdict != harness.Violated || a.violates(s.found.violated().Check) || slices.ContainsFunc(s.result.Others, known) {
		s.evidence.discard(a.dir)
		return
	}
	s.result.Others = append(s.result.Others, reports.OtherViolation{Check: a.violated().Check, Directory: a.report.Directory})
}

func (s *search) addUnjudged(a attempt, settled bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	drill := reports.UnjudgedDrill{Seed: a.schedule.Seed, Reason: a.reason(), Broke: a.err != nil, Directory: a.report.Directory, Settled: settled}
	s.result.Add(reports.Search{EtcdVersion: a.report.EtcdVersion, VersionMismatch: a.report.VersionMismatch, Unjudged: []reports.UnjudgedDrill{drill}})
	_ = os.Remove(a.dir) // succeeds only if the drill never started, so the directory is empty
}

// addHeld counts a drill, and removes its evidence unless the result lists a crash in it.
func (s *search) addHeld(a attempt) {
	s.mu.Lock()
	listed := len(s.result.Crashes)
	s.result.Add(a.tally())
	if len(s.result.Crashes) == listed {
		s.evidence.discard(a.dir)
	}
	held := s.result.Held
	s.mu.Unlock()
	s.say("seed %d: passed on %s, %d of %d events took effect (%d passed so far)",
		a.schedule.Seed, words.Count(a.schedule.Members, "member"), a.report.Schedule.TookEffect(), len(a.schedule.Events), held)
}

// setFound records a failed drill if it is the first, and reports whether it was.
func (s *search) setFound(a attempt) (first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	first = s.found == nil
	if first {
		s.found = &a
		s.result.Add(reports.Search{EtcdVersion: a.report.EtcdVersion, VersionMismatch: a.report.VersionMismatch})
	}
	return first
}

// run runs one drill.
func (s *search) run(ctx context.Context, next harness.Schedule) attempt {
	a := attempt{schedule: next, dir: s.evidence.next()}
	a.err = crew.Surely(func() (err error) {
		a.report, err = s.Drill(ctx, next, a.dir)
		return err
	})
	if a.err != nil && ctx.Err() != nil {
		a.err = errStopped
	}
	return a
}

var errStopped = errors.New("the chaos search stopped the drill")

func (s *search) say(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Progress(fmt.Sprintf("%7s  %s", time.Since(s.started).Round(time.Second), fmt.Sprintf(format, args...)))
}
