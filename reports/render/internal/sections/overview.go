package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// overviewOf returns the table at the top of an HTML report with several drills. Failed drills come first, and untested
// disasters last. reservations has the caveats of each passed drill, by index.
func overviewOf(drills []Outcome, reservations map[int]string) Section {
	t := Section{Class: "overview", Columns: []Column{
		{"drill", HeadingCell}, {"verdict", VerdictCell}, {"outcome", TextCell},
		{"recovery time", NumberCell}, {"lost writes", NumberCell}, {"redundancy", NumberCell}, {"leader", WordCell},
	}}
	runs := map[string]int{}
	titles := Titles(drills)
	for _, title := range titles {
		runs[title]++
	}
	reportOfRow := map[int]reports.Report{}
	for _, i := range worstFirst(drills) {
		o := drills[i]
		reportOfRow[len(t.Rows)] = o.Report
		recovery, lost, redundancy := figureCells(o)
		if o.stoppedSafely() { // the outcome says so
			recovery = cell(0)
		}
		name := titles[i]
		if runs[name] > 1 && o.Report.Seed != 0 {
			name += fmt.Sprint(", seed ", o.Report.Seed)
		}
		cells := []string{name, o.verdict(), outcomeCell(o, reservations[i]), recovery, lost, redundancy, leaderCell(o.Report)}
		t.Rows = append(t.Rows, Row{Cells: cells, Link: drillID(i)})
	}
	addUndrilled := func(name, word, why string) { t.AddRow(name, word, why, "", "", "", "") }
	for i, o := range drills {
		if o.LacksSecondTime() {
			addUndrilled(titles[i]+SecondTime, notTried, "")
		}
	}
	for _, scenario := range lists.Distinct(drills, func(o Outcome) string { return o.Scenario }) {
		for _, c := range untriedComplications(scenario, drills) {
			addUndrilled(withComplication(scenario, c.Name), notTried, c.Value)
		}
	}
	if disasters := WithoutRunbook(drills); len(disasters) > 0 {
		addUndrilled(words.Count(len(disasters), "other disaster"), noRunbook, strings.Join(disasters, ", "))
	}
	return t.withApplicationColumns(3, reportOfRow).compact()
}

// worstFirst returns the indexes of the violated drills, then of those without a verdict, and then of those that passed.
func worstFirst(drills []Outcome) []int {
	var violated, unjudged, held []int
	for i, o := range drills {
		switch o.verdict() {
		case harness.Violated.Word():
			violated = append(violated, i)
		case harness.Held.Word():
			held = append(held, i)
		default:
			unjudged = append(unjudged, i)
		}
	}
	return slices.Concat(violated, unjudged, held)
}

// maxOutcomeLetters keeps the reason in a row of the overview to a few lines.
const maxOutcomeLetters = 140

// outcomeCell describes the outcome of a complication, and either why the drill did not pass or its caveats.
func outcomeCell(o Outcome, reservations string) string {
	if o.Err != nil {
		return words.Clip(words.FirstLine(o.Err.Error()), maxOutcomeLetters)
	}
	r := withUserNames(o.Report)
	var parts []string
	if r.Complication != nil {
		parts = append(parts, complicationWords[r.Complication.Outcome].cell)
	}
	if r.Verdict != harness.Held {
		why := cmp.Or(r.Diagnosis, because(r.Verdict, decisiveOf(r)))
		if r.Cause != nil && r.Verdict == harness.Violated { // otherwise it is only a possibility
			why = r.Cause.Text
		}
		parts = append(parts, words.Clip(why, maxOutcomeLetters))
	}
	if reservations != "" {
		return strings.Join(append(parts, words.Clip(reservations, maxOutcomeLetters)), "; ")
	}
	return strings.Join(parts, ": ")
}
