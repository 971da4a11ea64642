package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// outcomeOf returns the outcome of an interruption in words.
func outcomeOf(o reports.InterruptionOutcome) string {
	return map[reports.InterruptionOutcome]string{
		"": "–", reports.Converges: "recovers", reports.DataStillThere: "data intact", reports.DataLost: "LOST", reports.NotSeen: "unknown",
		reports.WritesLost: "WRITES LOST", reports.NoDataYet: "no data yet",
	}[o]
}

// Interruptions returns a section for each procedure. In Markdown, several procedures get one row each instead.
func Interruptions(all []reports.Interrupted, out Output) Result {
	if out == Markdown && len(all) != 1 {
		return Result{Sections: []Section{interruptedProcedures(all)}}
	}
	return Result{Sections: lists.Map(all, interruptedSteps)}
}

func interruptedProcedures(all []reports.Interrupted) Section {
	s := Section{Columns: []Column{
		{"procedure", HeadingCell}, {"runtime", WordCell}, {"etcd", WordCell}, {"drills", NumberCell}, {"a second run recovers after step", WordCell}, {"data at risk", TextCell},
	}}
	for _, p := range all {
		s.AddRow(procedureName(p), p.Runtime, p.Etcd, fmt.Sprint(p.Drills), convergingSteps(p), dataAtRisk(p))
	}
	return s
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
			first = step.Step
			ranges = append(ranges, fmt.Sprint(step.Step))
		}
		last = step.Step
	}
	return fmt.Sprintf("%s (of %d tried)", cmp.Or(strings.Join(ranges, ", "), "none"), len(p.Steps))
}

// dataAtRisk returns the first step with each kind of loss, and the first step whose outcome was not seen.
func dataAtRisk(p reports.Interrupted) string {
	first := func(o reports.InterruptionOutcome) *reports.InterruptedStep {
		return lists.Find(p.Steps, func(s reports.InterruptedStep) bool { return slices.Contains(s.Outcomes(), o) })
	}
	var risks []string
	for _, risk := range []struct {
		outcome reports.InterruptionOutcome
		text    string
	}{{reports.DataLost, "data LOST, first at"}, {reports.WritesLost, "WRITES LOST, first at"}, {reports.NotSeen, "outcome unknown at"}} {
		if s := first(risk.outcome); s != nil {
			risks = append(risks, fmt.Sprintf("%s step %d (%s)", risk.text, s.Step, s.Name))
		}
	}
	if len(risks) == 0 && first(reports.NoDataYet) != nil {
		return "no data yet"
	}
	return cmp.Or(strings.Join(risks, "; "), "no loss found")
}

func procedureName(p reports.Interrupted) string {
	if p.Runbook == "" {
		return p.Scenario
	}
	return p.Scenario + " with " + p.Runbook
}

// interruptedSteps returns the table of steps, and the reasons to which its last column refers.
func interruptedSteps(p reports.Interrupted) Section {
	title := fmt.Sprintf("%s, interrupted %s, on %s, etcd %s", procedureName(p), words.Count(p.Drills, "time"), p.Runtime, p.Etcd)
	t := Section{Title: title, Paragraphs: []string{p.NoReturn()}, Columns: []Column{
		{"", NumberCell}, {"step", HeadingCell}, {"after step", WordCell}, {"after, power off", WordCell},
		{"during step", WordCell}, {"during, power off", WordCell}, {"why", WordCell},
	}}
	for _, step := range p.Steps {
		cells := append([]string{fmt.Sprint(step.Step), step.Name}, lists.Map(step.Outcomes(), outcomeOf)...)
		t.AddRow(append(cells, t.footnotes(step.Why...))...)
	}
	return t
}

// footnotes lists reasons below a table, each once, and returns their numbers for a cell.
func (s *Section) footnotes(reasons ...string) string {
	return strings.Join(lists.Map(reasons, func(why string) string {
		at := slices.IndexFunc(s.List, func(note string) bool { _, text, _ := strings.Cut(note, " "); return text == why })
		if at < 0 {
			at = len(s.List)
			s.List = append(s.List, fmt.Sprintf("(%d) %s", len(s.List)+1, why))
		}
		return fmt.Sprintf("(%d)", at+1)
	}), " ")
}
