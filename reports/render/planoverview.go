package render

import (
	"reflect"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// PlanOverview summarizes the dry runs of a plan's disasters: the facts that they share, a row for each, and each warning once.
// There must be at least one, and each must have a drill.
func (s Style) PlanOverview(disasters []DrillsPlan) string {
	table := sections.Section{Columns: []sections.Column{
		{Name: "disaster", Kind: sections.HeadingCell}, {Name: "drills", Kind: sections.NumberCell}, {Name: "runbook", Kind: sections.TextCell},
	}}
	var whole DrillsPlan
	shared := slices.Clone(disasters[0].Summary)
	for _, p := range disasters {
		table.AddRow(p.Drills[0].Scenario, words.Number(p.count()), plainLine(p.Drills[0].Runbook))
		whole.Drills = append(whole.Drills, p.Drills...)
		whole.Takes += p.Takes
		whole.Warnings = appendNew(whole.Warnings, p.Warnings)
		whole.Unchecked = appendNew(whole.Unchecked, p.Unchecked)
		shared = slices.DeleteFunc(shared, func(f reports.PlanFact) bool { return !hasEqual(p.Summary, f) })
	}

	s.Brief = true
	var b strings.Builder
	s.planTitle(&b, words.Count(whole.count(), "drill"))
	planLine(&b, "runtime", disasters[0].Runtime)
	planTime(&b, whole.Takes)
	for _, fact := range shared {
		s.planFact(&b, fact.Name, fact.Values...)
	}
	if len(disasters) == 1 {
		s.planDrills(&b, disasters[0])
	} else {
		b.WriteString("\n" + s.section(table, 4))
	}
	for _, note := range ownNotes(disasters, shared) {
		s.planFact(&b, "note", note)
	}
	s.planProblems(&b, whole.PlanReview, foldNothing, "drill, limit, check, host and file")
	return b.String()
}

// ownNotes says where the drills of only some disasters depart from the user's files.
func ownNotes(disasters []DrillsPlan, shared []reports.PlanFact) (notes []string) {
	for _, p := range disasters {
		add := func(subject string, values []string) {
			notes = appendNew(notes, lists.Map(values, func(value string) string { return subject + ": " + value }))
		}
		for _, fact := range p.Summary {
			switch {
			case hasEqual(shared, fact):
			case fact.Name == "runbook": // after its description come the parts that are not copied or not run
				add(p.Drills[0].Runbook, fact.Values[1:])
			case fact.Name == "quota":
				add(p.Drills[0].Scenario, fact.Values)
			}
		}
	}
	return notes
}

func hasEqual[T any](list []T, item T) bool {
	return slices.ContainsFunc(list, func(other T) bool { return reflect.DeepEqual(other, item) })
}

// appendNew appends the items that a list does not have yet.
func appendNew[T any](list, items []T) []T {
	for _, item := range items {
		if !hasEqual(list, item) {
			list = append(list, item)
		}
	}
	return list
}
