package sections

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Search returns the sections for the result of `firedrill chaos`: the failing schedules, or else what was and was not tested.
// HTML also includes the drill of each failure.
func Search(s reports.Search, out Output) Result {
	result := Result{
		ID: "search", Verdict: s.Verdict.Word(), Tone: s.Verdict.String(), Title: "chaos", Sentence: searchSentence(s),
		Setting: fmt.Sprintf("%s, etcd %s, seed %d", hostsOf(s.Runtime, s.Cluster), orUnknown(s.EtcdVersion), s.Seed), OtherEtcd: otherEtcd(s.VersionMismatch),
	}
	if s.Shard > 0 {
		result.Setting += fmt.Sprintf(", shard %d of %d", s.Shard, s.Shards)
	}
	var drills Section
	for i, v := range s.Violations {
		result.Sections = append(result.Sections, violationOf(v))
		if out == HTML {
			drills.Results = append(drills.Results, Drill(Outcome{Report: v.Report}, drillID(i), out))
		}
	}
	result.Sections = append(result.Sections, otherViolationsOf(s), unjudgedOf(s), crashesOf(s))
	if len(s.Violations) == 0 || out == HTML {
		result.Sections = append(result.Sections, coverageOf(s), untriedOf(s), drills)
	}
	return result
}

func searchSentence(s reports.Search) string {
	held := words.Count(s.Held, "schedule") + " passed in " + roughly(s.Took)
	switch open := len(s.Open()); {
	case len(s.Violations) > 0:
		v := s.Violations[0]
		return fmt.Sprintf("etcd did not survive a schedule of %s. The failure was found after %s, and %s passed.",
			words.Count(len(v.Events), "event"), roughly(s.Took), words.Count(s.Held, "other schedule"))
	case len(s.MissingShards) > 0:
		return held + ", but not every shard has a result."
	case open > 0:
		return fmt.Sprintf("%s, but %d could not be evaluated.", held, open)
	case s.Interrupted:
		return "The search was interrupted. " + held + ", and none failed."
	}
	return held + ", and none failed. Rarer failures are still possible."
}

func violationOf(v reports.SearchViolation) Section {
	s := Section{Title: fmt.Sprintf("The schedule, on %s", words.Count(v.Members, "member")), List: v.Events}
	if v.Aged {
		s.Title += " of an aged cluster"
	}
	s.addFact(harness.Violated.Word(), v.Check+": "+words.FirstLine(v.Detail))
	if played := v.Report.Schedule; played != nil {
		for _, e := range lists.Filter(played.Played, func(e harness.PlayedEvent) bool { return e.Missed != "" }) {
			s.addFact("no effect", e.Event+": "+words.FirstLine(e.Missed))
		}
		if left := played.Planned - len(played.Played); left > 0 {
			s.addFact("not run", "the last "+words.Count(left, "event"))
		}
	}
	for _, exit := range v.LastWords {
		if !strings.Contains(v.Detail, exit) {
			s.addFact("crash", "etcd "+exit)
		}
	}
	if v.Replays > 0 {
		s.addFact("reproduced", fmt.Sprintf("in %d of %s", v.Reproduced, words.Count(v.Replays, "replay")))
	}
	shrunk := fmt.Sprintf("from the %d events of seed %d, in %s", v.Original, v.Seed, words.Count(v.Candidates, "drill"))
	switch {
	case v.Candidates == 0:
		shrunk = fmt.Sprintf("no; these are all events of seed %d", v.Seed)
	case !v.Minimal:
		shrunk += "; a longer run may shrink the schedule further"
	}
	s.addFact("shrunk", shrunk)
	s.Verbatim = []Fact{{"evidence", v.Report.Directory}, {"replay", v.Report.Rerun}}
	return s
}

func otherViolationsOf(search reports.Search) Section {
	evidence := func(v reports.OtherViolation) Fact { return Fact{v.Check, v.Directory} }
	return Section{Title: "Schedules that failed other checks", Verbatim: lists.Map(search.Others, evidence)}
}

// maxUnjudged is how many drills without a verdict a result names.
const maxUnjudged = 5

func unjudgedOf(search reports.Search) Section {
	s := Section{Title: "Drills without a verdict"}
	if missing := search.MissingShards; len(missing) > 0 {
		s.addFact("no result", "shard "+words.Few(lists.Map(missing, words.Number[int]), maxUnjudged, len(missing)))
	}
	all := append(search.Open(), lists.Filter(search.Unjudged, func(d reports.UnjudgedDrill) bool { return d.Settled })...)
	for _, d := range all[:min(len(all), maxUnjudged)] {
		name := fmt.Sprintf("seed %d", d.Seed)
		if d.Settled {
			s.addFact(name, "a retry reached a verdict; the first attempt reported: "+words.FirstLine(d.Reason))
		} else {
			s.addFact(name, d.Reason)
		}
		if d.Directory != "" {
			s.Verbatim = append(s.Verbatim, Fact{"evidence", d.Directory})
		}
	}
	if more := len(all) - maxUnjudged; more > 0 {
		s.Note = fmt.Sprintf("The JSON report lists %d more.", more)
	}
	return s
}

func crashesOf(search reports.Search) Section {
	s := Section{Title: "Crashes without an injected fault (all required checks still passed)"}
	for _, c := range search.Crashes {
		s.Warnings = append(s.Warnings, Fact{fmt.Sprintf("seed %d", c.Seed), "etcd " + c.Exit})
		s.Verbatim = slices.Compact(append(s.Verbatim, Fact{"evidence", c.Directory}))
	}
	return s
}

// coverageOf counts the events of the schedules that passed.
func coverageOf(search reports.Search) Section {
	s := Section{Title: "Tested"}
	if search.Held == 0 {
		return s
	}
	s.addFact("schedules", strings.Join(lists.Map(slices.Sorted(maps.Keys(search.Sizes)), func(members int) string {
		return fmt.Sprintf("%d on %s", search.Sizes[members], words.Count(members, "member"))
	}), ", "))
	if search.Aged > 0 {
		s.addFact("aged", fmt.Sprintf("%d of the schedules began with Raft snapshots and a compacted history", search.Aged))
	}

	var played, tookEffect int
	var counts []string
	for _, k := range slices.SortedStableFunc(slices.Values(search.Kinds), func(a, b reports.KindTally) int { return cmp.Compare(b.TookEffect, a.TookEffect) }) {
		played += k.Played
		tookEffect += k.TookEffect
		if k.TookEffect > 0 {
			counts = append(counts, fmt.Sprintf("%s×%d", k.Kind, k.TookEffect))
		}
	}
	s.addFact("events", fmt.Sprintf("%s of %s took effect; %s occurred during an operation",
		words.Number(tookEffect), words.Number(played), words.Count(search.Overlaps, "fault")))
	s.addFact("by kind", strings.Join(counts, ", "))
	return s
}

// untriedOf names the kinds that never took effect, by their reason.
func untriedOf(search reports.Search) Section {
	var reasons []string
	kinds := map[string][]string{}
	for _, k := range lists.Filter(search.Kinds, func(k reports.KindTally) bool { return k.Played == 0 }) {
		if kinds[k.CannotRun] == nil {
			reasons = append(reasons, k.CannotRun)
		}
		kinds[k.CannotRun] = append(kinds[k.CannotRun], k.Kind)
	}
	s := Section{Title: "Not tested"}
	if search.Held > 0 {
		s.addFact("not picked", strings.Join(kinds[""], ", "))
	}
	for _, reason := range reasons {
		if reason != "" {
			s.addFact("cannot run", strings.Join(kinds[reason], ", ")+" ("+reason+")")
		}
	}
	for _, k := range lists.Filter(search.Kinds, func(k reports.KindTally) bool { return k.Played > 0 && k.TookEffect == 0 }) {
		s.addFact("no effect", fmt.Sprintf("%s×%d (%s)", k.Kind, k.Played, words.FirstLine(k.Missed)))
	}
	s.addFact("never", "backups, restores, and long periods of operation")
	return s
}

// scheduleHeadline sums up a drill that played a schedule.
func scheduleHeadline(r reports.Report) string {
	events := fmt.Sprintf("%d of its %s took effect.", r.Schedule.TookEffect(), words.Count(r.Schedule.Planned, "event"))
	switch r.Verdict {
	case harness.Held:
		return "etcd survived the schedule, and no data was lost. " + events
	case harness.Violated:
		return "etcd did not survive the schedule. " + events
	}
	return "The drill could not determine whether etcd survives the schedule. " + events
}

// scheduleOf lists the events that a drill played, and etcd's crashes.
func scheduleOf(r reports.Report) Section {
	s := Section{Title: "The schedule"}
	if r.Schedule == nil {
		return s
	}
	if r.Schedule.Aged {
		s.Title += ", on an aged cluster"
	}
	for _, e := range r.Schedule.Played {
		if e.Missed != "" {
			e.Event += " (no effect: " + words.FirstLine(e.Missed) + ")"
		}
		s.List = append(s.List, e.Event)
	}
	for _, exit := range r.Schedule.Crashes {
		s.Warnings = append(s.Warnings, Fact{"crash", "etcd " + exit})
	}
	return s
}
