package search

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/reports"
)

const drillTakes = 30 * time.Second

// result is a search in simulated time, with the drills whose evidence is left.
type result struct {
	reports.Search
	kept []string
	took time.Duration
}

// searchWith searches for ten minutes, two drills at a time, and is interrupted after limit. judge returns the check that a
// schedule violates, "" for none, "?" for no verdict on a busy machine, "_" for none on a calm one, "!" for an error, or
// "T" for a missed deadline.
func searchWith(t *testing.T, limit, shrinkFor time.Duration, judge func(harness.Schedule) string) (r result) {
	t.Helper()
	out := t.TempDir()
	drill := func(ctx context.Context, s harness.Schedule, dir string) (reports.Report, error) {
		if err := errors.Join(os.MkdirAll(filepath.Join(dir, "run"), 0o700), wait.For(ctx, drillTakes)); err != nil {
			return reports.Report{}, err
		}
		return reportOf(s, filepath.Join(dir, "run"), judge(s))
	}
	busy := func(r reports.Report) bool { return r.Findings[0].Check == "?" }
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		found, err := Run(ctx, Options{Seed: 1, For: 10 * time.Minute, ShrinkFor: shrinkFor, Parallel: 2, Out: out, Drill: drill, DelayExplains: busy, Progress: func(string) {}})
		if err != nil {
			t.Fatal(err)
		}
		r = result{Search: found, took: time.Since(found.Started)}
	})
	r.kept, _ = filepath.Glob(filepath.Join(out, "*", "*", "run"))
	return r
}

func reportOf(s harness.Schedule, dir, check string) (reports.Report, error) {
	r := reports.Report{Directory: dir, Schedule: &harness.ScheduleRecord{Aged: s.Aged}}
	for _, e := range s.Events {
		r.Schedule.Played = append(r.Schedule.Played, harness.PlayedEvent{Kind: e.Kind, Missed: map[string]string{"compact": "refused"}[e.Kind]})
	}
	switch check {
	case "!":
		return reports.Report{}, errors.New("the agent is lost")
	case "T":
		return reports.Report{}, context.DeadlineExceeded
	case "?", "_":
	case "":
		r.Verdict = harness.Held
	default:
		r.Verdict = harness.Violated
		r.Schedule.Crashes = []string{"exited with status 2: panic"}
	}
	r.Findings = []harness.Finding{{Check: check, Kind: harness.Promise, Verdict: r.Verdict}}
	return r, nil
}

func holds(harness.Schedule) string { return "" }

func TestASearchThatHoldsCountsItsEventsAndKeepsNoEvidence(t *testing.T) {
	r := searchWith(t, time.Hour, time.Hour, holds)
	played := 0
	for _, k := range r.Kinds {
		played += k.Played
		if k.Kind == "compact" && (k.Played == 0 || k.TookEffect > 0) || (k.Kind == "upgrade") != (k.CannotRun != "") {
			t.Errorf("got %+v, want compactions without effect, and a reason only against upgrades", k)
		}
	}
	if r.Verdict != harness.Held || r.Held != 40 || played != 400 || len(r.kept) > 0 {
		t.Errorf("got %s, %d schedules, %d events and the evidence %v, want held, 40, 400 and none", r.Verdict, r.Held, played, r.kept)
	}
}

func TestASearchSaysWhichSchedulesWereAged(t *testing.T) {
	if r := searchWith(t, time.Hour, time.Hour, holds); r.Aged == 0 || r.Aged == r.Held {
		t.Errorf("got %d aged schedules of %d, want some but not all", r.Aged, r.Held)
	}

	r := searchWith(t, time.Hour, time.Hour, func(s harness.Schedule) string {
		if s.Aged {
			return "linearizable"
		}
		return ""
	})
	if len(r.Violations) != 1 || !r.Violations[0].Aged {
		t.Errorf("got the violations %+v, want one on an aged cluster", r.Violations)
	}
}

func TestAnInterruptedSearchReportsWhatItHasButDoesNotHold(t *testing.T) {
	r := searchWith(t, 100*time.Second, time.Hour, holds)
	if r.Verdict != harness.Inconclusive || !r.Interrupted || r.Held != 6 || len(r.Unjudged)+len(r.kept) > 0 {
		t.Errorf("got %+v, want an interrupted search with 6 schedules, and nothing of the stopped drills", r)
	}
}

// pauseBug violates linearizable with a pause, and another check in every schedule that was shrunk past it.
func pauseBug(s harness.Schedule) string {
	switch {
	case strings.Contains(s.String(), "pause-etcd"):
		return "linearizable"
	case len(s.Events) < 10:
		return "members-are"
	}
	return ""
}

func TestAViolationIsShrunkWhileTheSameCheckFails(t *testing.T) {
	r := searchWith(t, time.Hour, time.Hour, pauseBug)
	if r.Verdict != harness.Violated || len(r.Violations) != 1 {
		t.Fatalf("got %+v, want one violation", r)
	}
	v := r.Violations[0]
	if v.Check != "linearizable" || len(v.Events) != 1 || !strings.HasPrefix(v.Events[0], "pause-etcd") || !v.Minimal || v.Reproduced != replays || len(v.LastWords) != 1 {
		t.Errorf("got %+v, want one pause that always reproduces it, and the last words", v)
	}
	if len(r.kept) != 3 || len(r.Others) != 1 || !slices.Contains(r.kept, v.Report.Directory) {
		t.Errorf("got the evidence %v, want that of the original, one of the other check, and %s", r.kept, v.Report.Directory)
	}
}

func TestShrinkingEndsAtItsTimeLimit(t *testing.T) {
	const limit = 40 * time.Second
	r := searchWith(t, time.Hour, limit, pauseBug)
	afterwards := r.took - time.Duration(r.Took)*time.Millisecond
	if v := r.Violations[0]; v.Minimal || v.Candidates != 2 || afterwards != limit+replays/2*drillTakes {
		t.Errorf("got %+v after %v, want two candidates, and then only the replays", v, afterwards)
	}
}

func TestAScheduleWithoutAVerdictRunsOnceMore(t *testing.T) {
	for answers, want := range map[string]harness.Verdict{"?": harness.Held, "!": harness.Held, "??": harness.Inconclusive, "!!": harness.Inconclusive, "?!": harness.Inconclusive} {
		rest := answers
		r := searchWith(t, time.Hour, 0, func(s harness.Schedule) (check string) {
			if s.Seed == 7 && rest != "" {
				check, rest = rest[:1], rest[1:]
			}
			return check
		})
		if r.Verdict != want || len(r.Unjudged) != 1 || len(r.kept) != 1 || r.Broke() != (answers[1:] == "!") {
			t.Errorf("%s: got %s, %+v and the evidence %v, want %s, and one drill without a verdict", answers, r.Verdict, r.Unjudged, r.kept, want)
		}
	}
}

func TestASecondDrillDoesNotHideAFailureOnACalmMachine(t *testing.T) {
	for _, answer := range []string{"_", "T"} {
		drills := 0
		r := searchWith(t, time.Hour, 0, func(s harness.Schedule) string {
			if s.Seed != 7 {
				return ""
			}
			drills++
			return answer
		})
		if drills != 1 || r.Verdict != harness.Inconclusive || len(r.Open()) != 1 || len(r.kept) != 1 {
			t.Errorf("%s: got %d drills, %s and the evidence %v, want one inconclusive drill with its evidence", answer, drills, r.Verdict, r.kept)
		}
	}
}

func TestASearchThatJudgesNothingEndsEarly(t *testing.T) {
	for answer, want := range map[string]time.Duration{"!": 2 * drillTakes, "?": 4 * drillTakes} {
		if r := searchWith(t, time.Hour, 0, func(harness.Schedule) string { return answer }); r.Verdict != harness.Inconclusive || r.took != want {
			t.Errorf("%s: got %s after %v, want inconclusive after %v", answer, r.Verdict, r.took, want)
		}
	}
}

func TestShardsShareTheSeedsOut(t *testing.T) {
	var got []int64
	for n := range 2 {
		for shard := 1; shard <= 3; shard++ {
			got = append(got, Options{Seed: 10, Shard: shard, Shards: 3}.Schedule(n).Seed)
		}
	}
	if want := []int64{10, 11, 12, 13, 14, 15}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
