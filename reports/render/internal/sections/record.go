package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// notRecorded replaces a value that a report lacks, so that the gap is visible.
const notRecorded = "not recorded"

// RecordPage is a record of exercises. It is a form to print and sign, so it has a template of its own.
type RecordPage struct {
	Status    RecordStatus
	Tables    []Section // of the status
	Figures   []Figure
	Overview  Section
	Unheld    []exercise
	Exercises []exercise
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
	view := RecordPage{Exercises: all, Overview: Section{Title: "Exercises", Columns: []Column{
		{"date", HeadingCell}, {"result", VerdictCell}, {"exercise", TextCell}, {"operator", TextCell}, {"recovery time", TextCell}, {"recovery point", TextCell},
	}}}
	for i := range all {
		e := &all[i]
		e.ID = fmt.Sprintf("exercise-%d", i+1)
		view.Overview.AddRow(e.Day(), e.Verdict, e.Kind+": "+e.Subject, cmp.Or(e.Operator, notRecorded), cmp.Or(e.RTO.Reached, notRecorded), cmp.Or(e.RPO.Reached, notRecorded))
		view.Overview.Rows[i].Link = e.ID
		if e.Verdict == harness.Held.String() {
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
	view.Status = status
	view.Tables = statusTables(status, all)
	view.Figures = recordFigures(all, status)
	return view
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
	counts := map[string]int{}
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

	others := fmt.Sprintf("%d violated, %d inconclusive", counts[harness.Violated.String()], counts[harness.Inconclusive.String()])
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
		{Name: "Held (passed)", Value: fmt.Sprint(counts[harness.Held.String()]), Notes: []string{others}},
		{Name: "Open", Value: fmt.Sprint(open), Class: class, Notes: []string{meaning}},
	}
}
