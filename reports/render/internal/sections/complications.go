package sections

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// complicationWords has the cell and the sentence for each outcome of a complication.
var complicationWords = map[reports.ComplicationOutcome]struct{ cell, sentence string }{
	reports.ComplicationRecovered: {"recovers", "The recovery succeeded in spite of that."},
	reports.ComplicationStopped:   {"stops, data still there", "The recovery stopped, and the data that it began with are still there."},
	reports.ComplicationLost:      {"DATA LOST", "The recovery destroyed the data that it began with."},
	reports.ComplicationHung:      {"HANGS", "The recovery had neither succeeded nor stopped at its deadline."},
	reports.ComplicationBroken:    {"BROKEN", "The recovery neither succeeded nor stopped safely."},
	reports.ComplicationNotSeen:   {"not seen", "The drill could not show whether the recovery copes with that."},
}

func complicationHeadline(c reports.Complication) string {
	return sentence(c.Text) + " " + complicationWords[c.Outcome].sentence
}

// Name returns the scenario, with the complication, the victims and the occurrence that tell the drill from others.
func (o Outcome) Name() string { return o.complicated() + victimsTag(o.Report) + timeOf(o.Report) }

// complicated returns the scenario, with the drill's complication if it had one.
func (o Outcome) complicated() string {
	if c := o.Report.Complication; c != nil {
		return fmt.Sprintf("%s with %s", o.Scenario, c.Name)
	}
	return o.Scenario
}

// complicationTables returns a table for each scenario that was drilled with complications.
func complicationTables(drills []Outcome) (tables []Section) {
	var scenarios []string
	for _, o := range drills {
		if o.Report.Complication != nil && !slices.Contains(scenarios, o.Scenario) {
			scenarios = append(scenarios, o.Scenario)
			tables = append(tables, complicationTable(o.Scenario, drills))
		}
	}
	return tables
}

func complicationTable(scenario string, drills []Outcome) Section {
	t := Section{Title: scenario + " with complications", Columns: []Column{
		{"complication", HeadingCell}, {"hits", WordCell}, {"outcome", WordCell}, {"why", WordCell},
	}}
	var notTried map[harness.Complication]string
	for _, o := range drills {
		r, c := o.Report, o.Report.Complication
		if c == nil || o.Scenario != scenario {
			continue
		}
		if r.Batch != nil {
			notTried = r.Batch.NotTried
		}
		t.AddRow(string(c.Name)+victimsTag(r), c.Host+c.Backup, complicationWords[c.Outcome].cell, t.footnotes(complicationReasons(o)...))
	}
	for _, name := range harness.Complications() {
		if why, ok := notTried[name]; ok {
			t.AddRow(string(name), "", "not tried", t.footnotes(why))
		}
	}
	return t
}

// complicationReasons says where a recovery stopped and where its data are, or why its drill did not hold.
func complicationReasons(o Outcome) []string {
	r := o.Report
	switch data := finding(r, "data-still-there"); {
	case o.Err != nil:
		return []string{words.FirstLine(o.Err.Error())}
	case r.Complication.Outcome == reports.ComplicationRecovered:
		return nil
	case r.Complication.Outcome == reports.ComplicationStopped && data != nil:
		return []string{words.FirstLine(r.Procedure.Detail), data.Detail}
	case r.Complication.Outcome == reports.ComplicationLost && data != nil:
		return []string{data.Detail}
	}
	return []string{reasonOf(r)}
}
