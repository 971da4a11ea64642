package render

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports"
)

// outcomeOf is the outcome of an interruption in words.
func outcomeOf(o reports.InterruptionOutcome) string {
	return map[reports.InterruptionOutcome]string{
		"": "–", reports.Converges: "converges", reports.DataStillThere: "data still there", reports.DataLost: "LOST", reports.NotSeen: "not seen",
		reports.WritesLost: "WRITES LOST", reports.NoDataYet: "no data yet",
	}[o]
}

// Interruptions shows what an interruption at each step of a procedure does.
func (s Style) Interruptions(all []reports.Interrupted) string {
	var b strings.Builder
	for i, p := range legible(all) {
		if i > 0 {
			b.WriteString("\n")
		}
		b.WriteString(s.paint(bold, titleOf(p)) + "\n")
		b.WriteString(strings.Join(fold(p.NoReturn(), Width), "\n") + "\n\n")
		t, reasons := interruptedSteps(p)
		s.table(&b, 0, t)
		for n, why := range reasons {
			b.WriteString("\n")
			s.hang(&b, fmt.Sprintf("(%d)", n+1), 5, why)
		}
	}
	return b.String()
}

// InterruptionsMarkdown is a section with a table for each procedure.
func InterruptionsMarkdown(all []reports.Interrupted) string {
	var b strings.Builder
	b.WriteString("<!-- Written by `firedrill report interruptions`. -->\n\n")
	for _, p := range legible(all) {
		b.WriteString("### " + plain(titleOf(p)) + "\n\n")
		paragraph(&b, plain(p.NoReturn()))
		t, reasons := interruptedSteps(p)
		b.WriteString(markdown(plainRows(t), len(t.Columns)-1) + "\n")
		for n, why := range reasons {
			fmt.Fprintf(&b, "%d. %s\n", n+1, plain(why))
		}
		if len(reasons) > 0 {
			b.WriteString("\n")
		}
	}
	return b.String()
}

func titleOf(p reports.Interrupted) string {
	title := p.Scenario
	if p.Runbook != "" {
		title += " by " + p.Runbook
	}
	return fmt.Sprintf("%s, interrupted %s, on %s, etcd %s", title, plural(int64(p.Drills), "time"), p.Runtime, p.Etcd)
}

// interruptedSteps is the table, and the reasons to which its last column refers.
func interruptedSteps(p reports.Interrupted) (t table, reasons []string) {
	t = table{Label: "Steps", Columns: []column{
		{"", numberCell}, {"step", headingCell}, {"after it", wordCell}, {"after it, power", wordCell},
		{"in the middle", wordCell}, {"in the middle, power", wordCell}, {"why", wordCell},
	}}
	for _, step := range p.Steps {
		cells := []string{fmt.Sprint(step.Step), step.Name}
		for _, o := range step.Outcomes() {
			cells = append(cells, outcomeOf(o))
		}
		var notes []string
		for _, why := range step.Why {
			at := 0
			for at < len(reasons) && reasons[at] != why {
				at++
			}
			if at == len(reasons) {
				reasons = append(reasons, why)
			}
			notes = append(notes, fmt.Sprintf("(%d)", at+1))
		}
		t.add(append(cells, strings.Join(notes, " "))...)
	}
	return t, reasons
}
