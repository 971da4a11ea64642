package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// complicationWords has the cell and the sentence for each outcome of a complication.
var complicationWords = map[reports.ComplicationOutcome]struct{ cell, sentence string }{
	reports.ComplicationRecovered: {"recovers", "The recovery succeeded despite the complication."},
	reports.ComplicationStopped:   {"stops safely", "The recovery stopped safely before it was complete."},
	reports.ComplicationLost:      {"DATA LOST", "The recovery destroyed the data that existed when it started."},
	reports.ComplicationHung:      {"HANGS", "The recovery was still running at its deadline."},
	reports.ComplicationBroken:    {"BROKEN", "The recovery neither succeeded nor stopped safely."},
	reports.ComplicationNotSeen:   {"unknown", "The drill could not determine whether the recovery handles the complication."},

	reports.ComplicationNotRecovered: {"NOT RECOVERED", "The recovery stopped safely, but it is required to succeed."},
}

func complicationHeadline(c reports.Complication) string {
	return sentence(c.Text) + " " + complicationWords[c.Outcome].sentence
}

func withComplication(scenario, complication string) string {
	return scenario + " with " + complication
}

// stoppedSafely reports whether a complication made the recovery stop with its data still there.
func (o Outcome) stoppedSafely() bool {
	return o.Report.Complication != nil && o.Report.Complication.Outcome == reports.ComplicationStopped
}

// complicationTables returns a table for each scenario that was drilled with complications.
func complicationTables(drills []Outcome, out Output) (tables []Section) {
	var scenarios []string
	for _, o := range drills {
		if o.Report.Complication != nil && !slices.Contains(scenarios, o.Scenario) {
			scenarios = append(scenarios, o.Scenario)
			tables = append(tables, complicationTable(o.Scenario, drills, out))
		}
	}
	return tables
}

// complicationTable returns the outcomes of a scenario's complications. In text, a safe stop takes one line: it has no
// footnotes, and needs no table if it is the only row.
func complicationTable(scenario string, drills []Outcome, out Output) Section {
	t := Section{Title: scenario + " with complications", Columns: []Column{
		{"complication", HeadingCell}, {"hits", WordCell}, {"outcome", WordCell}, {"why", WordCell},
	}}
	var stops []Fact
	for _, o := range drills {
		r := withUserNames(o.Report)
		c := r.Complication
		if c == nil || o.Scenario != scenario {
			continue
		}
		name := string(c.Name) + victimsTag(r)
		outcome := complicationWords[c.Outcome].cell
		if out <= Text && o.stoppedSafely() && r.Verdict == harness.Held {
			why := describeStop(r)
			t.AddRow(name, c.Host+c.Backup, outcome, why)
			stops = append(stops, Fact{withComplication(scenario, name), withColon(outcome, why)})
		} else {
			t.AddRow(name, c.Host+c.Backup, outcome, t.footnotes(complicationReasons(o)...))
		}
	}
	for _, c := range untriedComplications(scenario, drills) {
		t.AddRow(c.Name, "", notTried, t.footnotes(c.Value))
	}
	if len(t.Rows) == 1 && len(stops) == 1 {
		return Section{Verbatim: stops}
	}
	return t
}

// maxStopLetters keeps the row of a safe stop on one line.
const maxStopLetters = 50

// describeStop returns the beginning of the error with which a recovery stopped, or else of the command that failed.
func describeStop(r reports.Report) string {
	why := r.Procedure.Detail
	if r.StoppedAt != nil && r.StoppedAt.Output != "" {
		why = strings.ReplaceAll(words.ErrorIn(r.StoppedAt.Output), "\n", " ")
	}
	return words.Clip(words.FirstLine(why), maxStopLetters)
}

// untriedComplications returns the complications of a scenario that were asked for and are not possible, with the reasons.
func untriedComplications(scenario string, drills []Outcome) (untried []Fact) {
	var reasons map[harness.Complication]string
	for _, o := range drills {
		if o.Scenario == scenario && o.Report.Complication != nil && o.Report.Batch != nil {
			reasons = o.Report.Batch.NotTried
		}
	}
	for _, name := range harness.Complications() {
		if why, ok := reasons[name]; ok {
			untried = append(untried, Fact{string(name), why})
		}
	}
	return untried
}

// complicationReasons says where a recovery stopped and where its data is, or why its drill did not pass.
func complicationReasons(o Outcome) []string {
	r := withUserNames(o.Report)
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
