package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// notRecorded replaces a value that a report lacks, so that the gap is visible.
const notRecorded = "not recorded"

// RecordPage is a record of exercises. It is a form to print and sign, so it has a template of its own.
type RecordPage struct {
	Answer    RecordAnswer
	Status    RecordStatus
	Tables    []Section // of the status
	Figures   []Figure
	Overview  Section
	Unheld    []exercise
	Exercises []exercise // all but the passed drills

	// A passed drill is one row of a table. Its details are folded, so Caveats repeats what a reader must not miss.
	PassedDrills []exercise
	Caveats      []Fact
}

// Record returns the record of these exercises. The arguments are the fields of render.Record.
func Record(exercises []document.Document, operator string, procedures map[string]string, status RecordStatus) RecordPage {
	var all []exercise
	for _, d := range exercises {
		var e exercise
		switch {
		case d.Rehearsal != nil:
			e = rehearsalExercise(*d.Rehearsal)
		case d.Sweep != nil:
			e = sweepExercise(*d.Sweep)
		default:
			e = drillExercise(*d.Drill, procedures[d.Drill.Scenario])
		}
		e.Source = d
		e.Document = d.ID()
		if note := status.Notes[e.Document]; note != "" {
			e.Notes = append(e.Notes, note)
			e.Why = cmp.Or(e.Why, note)
		}
		e.Evidence = cmp.Or(e.Evidence, d.File)
		e.Operator = cmp.Or(e.Operator, operator)
		all = append(all, e)
	}
	setTitles(all)
	slices.SortStableFunc(all, func(a, b exercise) int { return a.Started.Compare(b.Started) })
	var view RecordPage
	for i := range all {
		e := &all[i]
		e.ID = fmt.Sprintf("exercise-%d", i+1)
		if e.Verdict == harness.Held {
			continue
		}
		closed, isOfPlan := status.Closed[e.Document]
		e.Closed = closed
		e.IsOutsidePlan = status.Answer != "" && !isOfPlan
		repeat := lists.Find(all[i+1:], func(later exercise) bool { return !isOfPlan && later.Source.Settles(e.Source) })
		if repeat != nil {
			e.Closed = "passed when repeated, " + repeat.Day()
		}
		view.Unheld = append(view.Unheld, *e)
	}
	view.Exercises = slices.DeleteFunc(slices.Clone(all), exercise.isPassedDrill)
	view.PassedDrills = lists.Filter(all, exercise.isPassedDrill)
	view.Caveats = countedCaveats(view.PassedDrills)
	view.Overview = exercisesTable(all, status)
	view.Status = status
	view.Answer = recordAnswer(all, status)
	view.Tables = statusTables(status, all)
	view.Figures = recordFigures(all, status)
	return view
}

// exercisesTable has a row for each exercise, except for the passes that the table of planned drills shows.
func exercisesTable(all []exercise, status RecordStatus) Section {
	table := Section{Title: "Exercises", Columns: []Column{
		{"date", HeadingCell}, {"result", VerdictCell}, {"exercise", TextCell}, {"applications", TextCell}, {"operator", TextCell},
		{"recovery time", TextCell}, {"recovery point", TextCell},
	}}
	for _, e := range all {
		if slices.ContainsFunc(status.Drills, func(r RecordRow) bool { return r.isPassOf(e) }) {
			table.Title = "Other exercises"
			continue
		}
		table.Rows = append(table.Rows, Row{Link: e.ID, Cells: []string{
			e.Day(), e.Verdict.Word(), e.Kind + ": " + e.Subject, ApplicationsLine(e.Figures), cmp.Or(e.Operator, notRecorded),
			cmp.Or(e.RTO.Reached, notRecorded), cmp.Or(e.RPO.Reached, notRecorded),
		}})
	}
	return table.compact()
}

// countedCaveats returns each hazard and note of some drills once, with the number of drills that have it.
func countedCaveats(drills []exercise) []Fact {
	same := func(text string) string { return text }
	var all []string
	for _, e := range drills {
		hazards := lists.Map(e.Unheld(), func(f Finding) string { return "hazard " + f.Word + ": " + f.Name() })
		all = append(all, lists.Distinct(append(hazards, e.Notes...), same)...)
	}
	return lists.Map(lists.Distinct(all, same), func(text string) Fact {
		n := lists.Count(all, func(other string) bool { return other == text })
		return Fact{words.Count(n, "drill"), text}
	})
}

// setTitles gives each drill and each game day its title as its subject.
func setTitles(all []exercise) {
	for _, kind := range []string{kindDrill, kindGameDay} {
		var ofKind []*exercise
		for i := range all {
			if all[i].Kind == kind {
				ofKind = append(ofKind, &all[i])
			}
		}
		for i, title := range identity.Titles(lists.Map(ofKind, func(e *exercise) identity.Drill { return *e.Drill })) {
			ofKind[i].Subject = title
		}
	}
}

// recordFigures are the first things that an auditor asks for.
func recordFigures(all []exercise, status RecordStatus) []Figure {
	kinds := map[string]int64{}
	counts := map[harness.Verdict]int{}
	var first, last exercise
	if len(all) > 0 {
		last = all[len(all)-1]
	}
	for _, e := range slices.Backward(all) {
		if !e.Started.IsZero() {
			first = e
		}
		kinds[e.Kind]++
		counts[e.Verdict]++
	}
	var parts []string
	for _, kind := range []string{kindRehearsal, kindDrill, kindGameDay, kindSweep} {
		if kinds[kind] > 0 {
			parts = append(parts, words.Count(kinds[kind], strings.ToLower(kind)))
		}
	}

	others := fmt.Sprintf("%d failed, %d inconclusive", counts[harness.Violated], counts[harness.Inconclusive])
	if n := status.MissingRuns; n > 0 {
		others += fmt.Sprintf(", %d missing", n)
	}
	meaning := "not yet repeated successfully"
	if status.Answer != "" {
		meaning = "not passed, never run, changed, expired or missing"
	}
	open := lists.Count(all, exercise.isOpen) + openRows(status, all)
	class := ""
	if open > 0 {
		class = "bad"
	}
	return []Figure{
		{Name: "Period", Value: first.Day(), Notes: []string{"to " + last.Day()}},
		{Name: "Exercises", Value: fmt.Sprint(len(all)), Notes: []string{strings.Join(parts, ", ")}},
		{Name: "Passed", Value: fmt.Sprint(counts[harness.Held]), Notes: []string{others}},
		{Name: "Open", Value: fmt.Sprint(open), Class: class, Notes: []string{meaning}},
	}
}
