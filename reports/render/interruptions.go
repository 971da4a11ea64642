package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// outcomeOf returns the outcome of an interruption in words.
func outcomeOf(o reports.InterruptionOutcome) string {
	return map[reports.InterruptionOutcome]string{
		"": "–", reports.Converges: "converges", reports.DataStillThere: "data still there", reports.DataLost: "LOST", reports.NotSeen: "not seen",
		reports.WritesLost: "WRITES LOST", reports.NoDataYet: "no data yet",
	}[o]
}

// Interruptions returns a table for each procedure, with the outcome of an interruption at each step.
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

// InterruptionsMarkdown returns the table of steps for a single procedure. For several, it returns one row for each.
func InterruptionsMarkdown(all []reports.Interrupted) string {
	const writtenBy = "<!-- Written by `firedrill report interruptions`. -->\n\n"
	all = legible(all)
	if len(all) == 1 {
		return writtenBy + stepsMarkdown(all[0])
	}
	rows := [][]string{{"procedure", "runtime", "etcd", "drills", "a second run recovers after step", "data at risk"}}
	for _, p := range all {
		rows = append(rows, []string{plain(procedureName(p)), plain(p.Runtime), plain(p.Etcd), fmt.Sprint(p.Drills), convergingSteps(p), plain(dataAtRisk(p))})
	}
	return writtenBy + markdown(rows, len(rows[0])-1)
}

func stepsMarkdown(p reports.Interrupted) string {
	var b strings.Builder
	b.WriteString("### " + plain(titleOf(p)) + "\n\n")
	paragraph(&b, plain(p.NoReturn()))
	t, reasons := interruptedSteps(p)
	b.WriteString(markdown(plainRows(t), len(t.Columns)-1) + "\n")
	for n, why := range reasons {
		fmt.Fprintf(&b, "%d. %s\n", n+1, plain(why))
	}
	return b.String()
}

// convergingSteps returns the steps at which every interruption that was tried converged, as in "1–4, 9 (of 12 tried)".
func convergingSteps(p reports.Interrupted) string {
	var ranges []string
	first, last := 0, 0
	for _, step := range p.Steps {
		if slices.ContainsFunc(step.Outcomes(), func(o reports.InterruptionOutcome) bool { return o != "" && o != reports.Converges }) {
			continue
		}
		if len(ranges) > 0 && step.Step == last+1 {
			ranges[len(ranges)-1] = fmt.Sprintf("%d–%d", first, step.Step)
		} else {
			first, ranges = step.Step, append(ranges, fmt.Sprint(step.Step))
		}
		last = step.Step
	}
	return fmt.Sprintf("%s (of %d tried)", cmp.Or(strings.Join(ranges, ", "), "none"), len(p.Steps))
}

// dataAtRisk returns the first step with each kind of loss, and the first step whose outcome was not seen.
func dataAtRisk(p reports.Interrupted) string {
	first := func(o reports.InterruptionOutcome) int {
		return slices.IndexFunc(p.Steps, func(s reports.InterruptedStep) bool { return slices.Contains(s.Outcomes(), o) })
	}
	var risks []string
	for _, risk := range []struct {
		outcome reports.InterruptionOutcome
		text    string
	}{{reports.DataLost, "data LOST, first at"}, {reports.WritesLost, "WRITES LOST, first at"}, {reports.NotSeen, "outcome not seen at"}} {
		if i := first(risk.outcome); i >= 0 {
			risks = append(risks, fmt.Sprintf("%s step %d (%s)", risk.text, p.Steps[i].Step, p.Steps[i].Name))
		}
	}
	if len(risks) == 0 && first(reports.NoDataYet) >= 0 {
		return "no data yet"
	}
	return cmp.Or(strings.Join(risks, "; "), "no loss found")
}

func procedureName(p reports.Interrupted) string {
	if p.Runbook == "" {
		return p.Scenario
	}
	return p.Scenario + " by " + p.Runbook
}

func titleOf(p reports.Interrupted) string {
	return fmt.Sprintf("%s, interrupted %s, on %s, etcd %s", procedureName(p), words.Count(p.Drills, "time"), p.Runtime, p.Etcd)
}

// interruptedSteps returns the table of steps, and the reasons to which its last column refers.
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
			if !slices.Contains(reasons, why) {
				reasons = append(reasons, why)
			}
			notes = append(notes, fmt.Sprintf("(%d)", slices.Index(reasons, why)+1))
		}
		t.add(append(cells, strings.Join(notes, " "))...)
	}
	return t, reasons
}
