package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// The limits of a brief plan.
const (
	maxPlanRows   = 25 // rows of a plan that has warnings
	maxPlanValues = 3  // values per fact
	maxPlanItems  = 10 // items shown with a location, across all warnings
	maxPlanNames  = 8  // further items per warning, shown by name only
)

const warningColumn = 11

// planFact writes a name with its values, which are wrapped.
func (s Style) planFact(b *strings.Builder, name string, values ...string) {
	for i, value := range values {
		if s.Brief && i == maxPlanValues {
			planLine(b, "", fmt.Sprintf("and %d more", len(values)-i))
			break
		}
		if value != "" {
			b.WriteString(s.hang("    "+name, planColumn, plainLine(value)))
			name = ""
		}
	}
}

// planParts writes all facts of the cluster, its hosts and the runbook.
func (s Style) planParts(b *strings.Builder, parts []reports.PlanPart) {
	for _, part := range parts {
		part = withUserName(part)
		b.WriteString("\n  " + s.paint(bold, part.Kind+" "+plainLine(part.Name)) + "\n")
		for _, fact := range part.Facts {
			for _, value := range fact.Values {
				planLine(b, fact.Name, value)
				fact.Name = ""
			}
		}
	}
}

// withUserName returns a host's part under the user's name. The drill's own name becomes a fact, because the evidence uses it.
func withUserName(part reports.PlanPart) reports.PlanPart {
	at := slices.IndexFunc(part.Facts, func(f reports.PlanFact) bool { return f.IsHostName })
	if at < 0 || part.Facts[at].Values[0] == part.Name {
		return part
	}
	userName := part.Facts[at].Values[0]
	part.Facts = slices.Clone(part.Facts)
	part.Facts[at] = reports.PlanFact{Name: "internal name", Values: []string{part.Name}}
	part.Name = userName
	return part
}

// planChecks writes the checks of the drills. A brief plan has only those of the first drill.
func (s Style) planChecks(b *strings.Builder, p DrillsPlan) {
	for i, checks := range p.Checks {
		if s.Brief && i > 0 {
			planLine(b, "other drills", "have different checks; --verbose lists them")
			break
		}
		title := "checks"
		if len(p.Checks) > 1 {
			rows := p.rowsOf(checks.Drills)
			title += " of drill " + words.Few(rows, maxPlanNames, len(rows))
		}
		if !s.isCompact(p) {
			b.WriteString("\n  " + s.paint(bold, title) + "\n")
		}
		s.planFact(b, "preconditions", strings.Join(checks.Premises, ", "))
		s.planFact(b, "required checks", strings.Join(checks.Promises, ", "))
		s.planFact(b, "hazards", strings.Join(checks.Hazards, ", "))
		s.planFact(b, "notes", strings.Join(checks.Notes, ", "))
		for _, line := range leftOutByReason(checks.LeftOut) {
			s.planFact(b, "omitted", line)
		}
	}
}

// rowsOf converts drill numbers to table row numbers. A drill with --twice has two rows.
func (p DrillsPlan) rowsOf(drills []int) (rows []string) {
	var drillOfRow []int
	for i, d := range p.Drills {
		drillOfRow = append(drillOfRow, i+1)
		if d.Twice {
			drillOfRow = append(drillOfRow, i+1)
		}
	}
	for i, drill := range drillOfRow {
		if slices.Contains(drills, drill) {
			rows = append(rows, strconv.Itoa(i+1))
		}
	}
	return rows
}

// leftOutByReason returns one line for each reason.
func leftOutByReason(checks []reports.LeftOutCheck) []string {
	var reasons []string
	names := map[string][]string{}
	for _, c := range checks {
		if !slices.Contains(reasons, c.Reason) {
			reasons = append(reasons, c.Reason)
		}
		names[c.Reason] = append(names[c.Reason], c.Name)
	}
	return lists.Map(reasons, func(reason string) string { return strings.Join(names[reason], ", ") + ": " + reason })
}

// planProblems writes the warnings, what was not checked, and the number of warnings. omitted names what a brief plan leaves out.
func (s Style) planProblems(b *strings.Builder, p reports.PlanReview, fold planFold, omitted string) {
	b.WriteString("\n")
	s.planWarnings(b, p.Warnings, fold)
	for _, part := range p.Unchecked {
		b.WriteString(s.hang("", 2, "not checked: "+plainLine(part)))
	}
	b.WriteString("  " + words.Count(len(p.Warnings), "warning"))
	if s.Brief {
		b.WriteString("; --verbose lists every " + omitted)
	}
	b.WriteString("\n")
}

// planWarnings writes the warnings. They come last, where a terminal still shows them.
func (s Style) planWarnings(b *strings.Builder, warnings []reports.PlanWarning, fold planFold) {
	limit := max(maxPlanItems/max(len(warnings), 1), 2)
	if fold >= foldItems {
		limit = 1
	}
	label := "  " + s.paint(yellow, "WARNING")
	for _, w := range warnings {
		items := s.warningItems(w.Items, limit)
		if line := w.Problem + " " + strings.Join(items, ", "); len(items) == 1 || fold >= foldItems || warningColumn+visible(line) <= s.width() {
			w.Problem = line
			items = nil
		}
		b.WriteString(s.hang(label, warningColumn, harness.Printable(w.Problem)))
		for _, item := range items {
			b.WriteString(s.hang("", warningColumn+2, harness.Printable(item)))
		}
		if w.Hint != "" {
			b.WriteString(s.hang("", warningColumn, "hint: "+harness.Printable(w.Hint)))
		}
	}
}

// warningItems returns a line for each item with its locations. A brief plan only names the items beyond a limit.
func (s Style) warningItems(items []reports.PlanItem, limit int) (lines []string) {
	for i, item := range items {
		if rest := items[i:]; s.Brief && i == limit && len(rest) > 1 {
			names := lists.Map(rest, func(item reports.PlanItem) string { return item.Name })
			return append(lines, "also "+words.Few(names, maxPlanNames, len(names)))
		}
		switch {
		case len(item.Places) == 0:
			lines = append(lines, item.Name)
		case s.Brief:
			lines = append(lines, item.Name+" ("+words.Few(item.Places, 1, len(item.Places))+")")
		default:
			lines = append(lines, item.Name+" ("+strings.Join(item.Places, ", ")+")")
		}
	}
	return lines
}
