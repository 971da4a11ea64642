package search

import (
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// attempt is one drill of a schedule.
type attempt struct {
	schedule harness.Schedule
	dir      string // the parent of its run directory
	report   reports.Report
	err      error
}

// unjudged reports whether the drill was inconclusive without having been stopped by the search.
func (a attempt) unjudged() bool {
	return a.report.Verdict == harness.Inconclusive && !errors.Is(a.err, errStopped)
}

// reason says why the drill has no verdict.
func (a attempt) reason() string {
	if a.err != nil {
		return a.err.Error()
	}
	f := a.first(func(f harness.Finding) bool { return f.Verdict != harness.Held })
	return f.Check + ": " + f.Detail
}

// violated returns the finding of the first failed check.
func (a attempt) violated() harness.Finding {
	return a.first(func(f harness.Finding) bool { return f.Verdict == harness.Violated })
}

// finding returns the finding of a check.
func (a attempt) finding(check string) harness.Finding {
	return a.first(func(f harness.Finding) bool { return f.Check == check })
}

// violates reports whether the drill's verdict is violated and this check failed.
func (a attempt) violates(check string) bool {
	return a.report.Verdict == harness.Violated && a.finding(check).Verdict == harness.Violated
}

func (a attempt) first(matches func(harness.Finding) bool) harness.Finding {
	if at := slices.IndexFunc(a.report.Findings, matches); at >= 0 {
		return a.report.Findings[at]
	}
	return harness.Finding{}
}

// tally converts a passed drill to a search result that can be added to the totals.
func (a attempt) tally() reports.Search {
	one := reports.Search{EtcdVersion: a.report.EtcdVersion, VersionMismatch: a.report.VersionMismatch, Held: 1, Sizes: map[int]int{a.schedule.Members: 1}}
	if a.report.Schedule.Aged {
		one.Aged = 1
	}
	for _, e := range a.report.Schedule.Played {
		k := reports.KindTally{Kind: e.Kind, Played: 1, Missed: e.Missed}
		if e.Missed == "" {
			k.TookEffect = 1
		}
		if e.Overlapped {
			one.Overlaps++
		}
		one.Kinds = append(one.Kinds, k)
	}
	for _, exit := range a.report.Schedule.Crashes {
		one.Crashes = append(one.Crashes, reports.SurvivedCrash{Seed: a.schedule.Seed, Exit: exit, Directory: a.report.Directory})
	}
	return one
}
