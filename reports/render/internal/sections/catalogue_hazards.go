package sections

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// hazards returns the table of hazards, with one row for each scenario.
func (c catalogue) hazards() Section {
	s := Section{
		Title: "Hazards", Columns: []Column{{"scenario", HeadingCell}, {"drills", NumberCell}, {"present", TextCell}, {"absent", TextCell},
			{"not evaluated", TextCell}},
	}
	s.Paragraphs = []string{"A hazard is a risk that remains after the recovery, such as stale client caches. It is present if its check fails. " +
		"The table counts the drills on all runtimes. A hazard without a number had the same result in every drill. " +
		code(harness.LeaseNote) + " is only a note, because it describes etcd and not the recovery."}
	var without []string
	for _, sc := range c.all {
		if len(sc.Hazards) == 0 {
			without = append(without, code(sc.Name))
			continue
		}
		s.AddRow(c.hazardRow(sc)...)
	}
	if len(without) > 0 {
		s.Note = "These scenarios have no hazard checks: " + strings.Join(without, ", ") + "."
	}
	return s
}

// hazardRow returns the row of a scenario. A drill without a finding for a hazard counts as "not evaluated".
func (c catalogue) hazardRow(sc harness.Scenario) []string {
	tally := reports.Count(lists.Filter(c.drills, func(r reports.Report) bool { return r.Scenario == sc.Name }))
	var present, absent, unjudged []string
	for _, hazard := range sc.Hazards {
		h := tally.Hazard(hazard.Name())
		describe := func(drills int, notes ...string) string {
			if drills < tally.Drills {
				notes = slices.Insert(notes, 0, fmt.Sprintf("in %d", drills))
			}
			if len(notes) == 0 {
				return checkName(hazard)
			}
			return checkName(hazard) + " (" + strings.Join(notes, "; ") + ")"
		}
		notes := outcomes(h) // shown once, in the first column that lists the hazard
		if h.Present > 0 {
			present = append(present, describe(h.Present, notes...))
			notes = nil
		}
		if h.Absent > 0 {
			absent = append(absent, describe(h.Absent, notes...))
		}
		if rest := tally.Drills - h.Present - h.Absent; rest > 0 || tally.Drills == 0 {
			unjudged = append(unjudged, describe(rest))
		}
	}
	return []string{code(sc.Name), fmt.Sprint(tally.Drills), strings.Join(present, ", "), strings.Join(absent, ", "), strings.Join(unjudged, ", ")}
}

// outcomes returns the outcomes of a hazard with their counts, the most frequent first.
func outcomes(h reports.HazardTally) []string {
	names := slices.SortedFunc(maps.Keys(h.Outcomes), func(a, b string) int {
		return cmp.Or(cmp.Compare(h.Outcomes[b], h.Outcomes[a]), cmp.Compare(a, b))
	})
	return lists.Map(names, func(name string) string {
		return fmt.Sprintf("%s in %d", Escape(strings.ReplaceAll(name, "-", " ")), h.Outcomes[name])
	})
}
