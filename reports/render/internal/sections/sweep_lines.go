package sections

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// The table of runbook lines lists those that take at least minLineShare of the time at some size. Commands are cut to
// maxLineCommand characters.
const (
	minLineShare   = 0.02
	maxLineCommand = 120
)

// timedLines returns the lines of the runbook, and a sentence about the time that they cover.
func timedLines(r policy.Result) (lines []policy.Line, scope string) {
	if lines, ok := r.LinesInOutage(); ok {
		return lines, "Only time in the outage counts, and parallel lines share it."
	}
	return slices.Clone(r.Lines), "Time after the outage is included."
}

// runbookLines shows where the group's runbook spends its time. It is empty for a documented procedure.
func (g group) runbookLines(r policy.Result) []Section {
	all, scope := timedLines(r)
	lines := lists.Filter(all, func(l policy.Line) bool {
		return g.Procedure == r.Sweep.Runbook.Name() && l.Members == g.Members && l.ValueSize == g.ValueSize
	})
	if len(lines) == 0 {
		return nil
	}
	t := Section{Title: "Time per line of " + g.title(), Columns: []Column{{"line", WordCell}}}
	t.About = "Medians of the runs that passed. " + scope
	if slices.ContainsFunc(lines, func(l policy.Line) bool { return l.PerGiB > 0 }) {
		t.About += " The growth is computed from the smallest and the largest size."
	}
	for _, size := range lines[0].Sizes {
		t.Columns = append(t.Columns, Column{size.String(), NumberCell})
	}
	t.Columns = append(t.Columns, Column{"why", WordCell}, Column{"command", TextCell})
	add := func(name string, times []int64, why, command string) {
		t.AddRow(slices.Concat([]string{name}, lists.Map(times, cell), []string{why, command})...)
	}
	total := totalOf(lines)
	var rest []policy.Line
	for _, l := range lines {
		if !isNotable(l, total) {
			rest = append(rest, l)
			continue
		}
		add(l.Place, l.Took, whySlow(l), words.Clip(l.Command, maxLineCommand))
	}
	if len(rest) > 0 {
		add(words.Count(len(rest), "other line"), totalOf(rest), "", "")
	}
	add("all lines", total, "", "")
	return []Section{t.compact()}
}

// slowestLines shows the few lines of the runbook that took longest in any configuration.
func slowestLines(r policy.Result) Section {
	lines, scope := timedLines(r)
	if len(lines) == 0 {
		return Section{}
	}
	slices.SortStableFunc(lines, func(a, b policy.Line) int { return cmp.Compare(slices.Max(b.Took), slices.Max(a.Took)) })

	t := Section{Title: "Slowest lines of the runbook", Columns: []Column{{"line", WordCell}, {"time", NumberCell}, {"why", WordCell}, {"command", TextCell}}}
	t.About = "The median in each line's slowest configuration. " + scope + " " + fullResult + " has the details."
	var shown []string
	for _, l := range lines {
		if len(shown) < maxSummaryItems && !slices.Contains(shown, l.Place) {
			shown = append(shown, l.Place)
			t.AddRow(l.Place, cell(slices.Max(l.Took)), whySlow(l), words.Clip(l.Command, maxLineCommand))
		}
	}
	return t.compact()
}

// totalOf returns the sum of the lines at each size.
func totalOf(lines []policy.Line) []int64 {
	total := make([]int64, len(lines[0].Took))
	for _, l := range lines {
		for i, ms := range l.Took {
			total[i] += ms
		}
	}
	return total
}

func isNotable(l policy.Line, total []int64) bool {
	for i, ms := range l.Took {
		if float64(ms) >= minLineShare*float64(total[i]) {
			return true
		}
	}
	return whySlow(l) != ""
}

func whySlow(l policy.Line) string {
	var reasons []string
	if l.PerGiB > 0 {
		measuredRange := slices.Max(l.Sizes) - slices.Min(l.Sizes)
		reasons = append(reasons, "grows by "+growth(float64(l.PerGiB), int64(measuredRange)))
	}
	if l.Sleep != "" {
		reasons = append(reasons, "fixed "+l.Sleep)
	}
	return strings.Join(reasons, ", ")
}
