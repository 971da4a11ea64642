package sections

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// RecordStatus is the result of `firedrill status`, as the first page of a record shows it.
type RecordStatus struct {
	Answer  string // "": there is no plan
	Verdict harness.Verdict
	System  RecordSystem
	Facts   []Fact

	Applications []reports.ApplicationFigures // the worst of the current results

	Drills, Checks, Missing []RecordRow
	MissingRuns             int // a row of Missing may stand for several

	Notes map[string]string // about the evidence of exercises, by the IDs of their documents
	// Closed has the exercises of the plan that did not pass, by the same IDs. Its value says why one no longer counts, or is "".
	Closed map[string]string
}

// RecordRow is a planned drill, another check, or a missing run.
type RecordRow struct {
	Name, State, When, Detail string

	Source   string // the name of a deleted directory
	Exercise string // the ID of the document that decides the state, if any
	IsOpen   bool
}

// statusTables returns the tables of a status that have rows.
func statusTables(status RecordStatus, all []exercise) (tables []Section) {
	add := func(title, subject string, rows []RecordRow) {
		table := Section{Title: title, Columns: []Column{
			{subject, HeadingCell}, {"state", WordCell}, {"date", WordCell}, {"recovery time or reason", TextCell}, {"directory", TextCell},
			{"recovery point", TextCell}, {"operator", TextCell},
		}}
		for _, r := range rows {
			var pass exercise
			if e := lists.Find(all, r.isPassOf); e != nil && slices.Contains(status.Drills, r) {
				pass = *e
			}
			row := Row{Cells: []string{r.Name, r.State, r.When, r.Detail, r.Source, pass.RPO.Reached, pass.Operator}, Failed: r.IsOpen}
			if e := lists.Find(all, r.isDecidedBy); e != nil {
				row.Link = e.ID
			}
			table.Rows = append(table.Rows, row)
		}
		if len(rows) > 0 {
			tables = append(tables, table.compact())
		}
	}
	add("Planned drills", "drill", status.Drills)
	add("Other checks", "check", status.Checks)
	add("Missing results", "exercise", status.Missing)
	return tables
}

func (r RecordRow) isDecidedBy(e exercise) bool { return e.Document == r.Exercise }

// isPassOf reports whether the row is that of a passed drill which still counts.
func (r RecordRow) isPassOf(e exercise) bool {
	return !r.IsOpen && r.isDecidedBy(e) && e.isPassedDrill()
}

// openRows counts the open rows of a status, except for those whose exercise is open itself.
func openRows(status RecordStatus, all []exercise) int {
	return lists.Count(slices.Concat(status.Drills, status.Checks, status.Missing), func(r RecordRow) bool {
		e := lists.Find(all, r.isDecidedBy)
		return r.IsOpen && (e == nil || !e.isOpen())
	})
}
