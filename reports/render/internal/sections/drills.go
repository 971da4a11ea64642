package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Outcome is a drill's report, or the error that left it without one. It has the fields of render.Outcome.
type Outcome struct {
	Scenario   string
	Runtime    string
	Seed       int64
	Took       time.Duration
	Report     reports.Report
	Err        error
	Missing    bool
	Comparison *reports.Comparison
}

// Broke stands for the verdict of a drill that an error of firedrill ended. Such a drill has neither passed nor failed.
const Broke = "broke"

// Missing stands for the verdict of a planned drill whose report was not found.
const Missing = "missing"

// The words that stand for the verdict of a disaster or a variation that was not drilled.
const (
	notTried  = "not tested"
	noRunbook = "no runbook"
)

func (o Outcome) verdict() string {
	switch {
	case o.Missing:
		return Missing
	case o.Err != nil:
		return Broke
	}
	return o.Report.Verdict.Word()
}

// Drills returns the sections of several drills: an index, and a comparison of their effects on Kubernetes.
// Text ends with the cause of each failure. Markdown and HTML have each drill instead.
func Drills(drills []Outcome, out Output) Result {
	index := indexOf(drills)
	kubernetes := kubernetesTable(drills)
	troubles := Section{Sections: complicationTables(drills, out)}
	victims := victimsSentences(drills)
	index.Warnings = otherEtcdOfAll(drills)
	if out <= Text {
		index.Note = words.Count(plannedCount(drills), "drill") + ": " + countsOf(drills)
		return Result{Sections: []Section{index, kubernetes, troubles, victims, failuresOf(drills)}}
	}
	var each Section // passed drills come last, because Markdown may be truncated
	titles := Titles(drills)
	reservations := map[int]string{}
	for _, i := range worstFirst(drills) {
		drill := Drill(drills[i], drillID(i), out)
		drill.Title = titles[i]
		if drill.Verdict == harness.Held.Word() {
			drill.But = Reservations(drill, drills[i].Report)
			drill.Folded = true
			reservations[i] = drill.But
		}
		each.Results = append(each.Results, drill)
	}
	result := Result{Title: words.Count(plannedCount(drills), "fire drill") + ": " + countsOf(drills)}
	if out == HTML {
		overview := overviewOf(drills, reservations)
		overview.Warnings = index.Warnings
		result.Sections = []Section{overview, victims, each, kubernetes}
	} else {
		result.Sections = []Section{victims, index, kubernetes, troubles, each}
	}
	return result
}

// indexOf returns a row for each drill.
func indexOf(drills []Outcome) Section {
	t := Section{Columns: []Column{
		{"scenario", HeadingCell}, {"seed", NumberCell}, {"verdict", VerdictCell}, {"recovery", NumberCell}, {"lost", NumberCell}, {"redundancy", NumberCell}, {"took", NumberCell},
		{"leader", WordCell},
	}}
	titles := Titles(drills)
	reportOfRow := map[int]reports.Report{}
	for i, o := range drills {
		reportOfRow[len(t.Rows)] = o.Report
		seed := ""
		if o.Seed != 0 { // a drill without a report has no seed
			seed = fmt.Sprint(o.Seed)
		}
		recovery, lost, redundancy := figureCells(o)
		t.AddRow(titles[i], seed, o.verdict(), recovery, lost, redundancy, cell(o.Took.Milliseconds()), leaderCell(o.Report))
		if o.LacksSecondTime() {
			t.AddRow(titles[i]+SecondTime, "", notTried, "", "", "", "", "")
		}
	}
	for _, disaster := range WithoutRunbook(drills) {
		t.AddRow(disaster, "", noRunbook, "", "", "", "", "")
	}
	if !slices.ContainsFunc(drills, func(o Outcome) bool { return isVaried(o.Report) }) {
		t = t.withoutColumn(len(t.Columns) - 1)
	}
	return t.withApplicationColumns(3, reportOfRow)
}

// figureCells returns the measurements of a drill for its row in a table.
func figureCells(o Outcome) (recovery, lost, redundancy string) {
	if o.Err != nil {
		return "", "", ""
	}
	redundant, _ := sinceStrike(o.Report, o.Report.Phases.Redundancy)
	recovery = recoveryTimeOf(o.Report).Value
	lost = "?"
	if o.stoppedSafely() {
		recovery = "stopped safely"
		lost = cell(0)
	} else if l := o.Report.Loss; l != nil {
		lost = words.Number(l.LostWrites)
	}
	return recovery, lost, cell(redundant)
}

// WithoutRunbook returns the disasters that the drills' plan leaves out, unless one of the drills is of that disaster.
func WithoutRunbook(drills []Outcome) (disasters []string) {
	seen := map[string]bool{}
	for _, o := range drills {
		seen[o.Scenario] = true
	}
	for _, o := range drills {
		for _, name := range cmp.Or(o.Report.Batch, &harness.Batch{}).WithoutRunbook {
			if !seen[name] {
				disasters = append(disasters, name)
				seen[name] = true
			}
		}
	}
	return disasters
}

func drillID(i int) string { return fmt.Sprintf("drill-%d", i+1) }

// plannedCount returns the number of drills as a dry run counts them. The second drill of --twice counts even if it was
// skipped.
func plannedCount(drills []Outcome) int {
	return len(drills) + lists.Count(drills, Outcome.LacksSecondTime)
}

// countsOf counts the drills by verdict.
func countsOf(drills []Outcome) string {
	var parts []string
	for _, word := range []string{harness.Held.Word(), harness.Violated.Word(), harness.Inconclusive.Word(), Broke, Missing} {
		if n := lists.Count(drills, func(o Outcome) bool { return o.verdict() == word }); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, word))
		}
	}
	if n := lists.Count(drills, Outcome.LacksSecondTime); n > 0 {
		parts = append(parts, fmt.Sprintf("%d not tried", n)) // scripts read the tally, so its wording is fixed
	}
	return cmp.Or(strings.Join(parts, ", "), "no drill was run")
}
