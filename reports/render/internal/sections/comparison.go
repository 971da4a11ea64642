package sections

import (
	"fmt"
	"html/template"
	"math"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
)

// unreliableMark marks an unreliable measurement.
const unreliableMark = " †"

const comparisonTitle = "Comparison with the documented procedure"

// Comparison returns the section that compares a game day with the documented procedure.
func Comparison(c reports.Comparison, out Output) Section {
	s := comparedFigures(c)
	recovery := "its documented procedure"
	if c.Runbook != "" {
		recovery = "the runbook " + c.Runbook
		s.Title = "Comparison with " + recovery
	}
	s.About = fmt.Sprintf("%s with seed %d, recovered by %s: %s. The same seed reproduces the random choices, but not the timing.", c.Scenario, c.Seed,
		recovery, c.Book.Verdict.Word())
	if c.Book.Directory != "" {
		s.Verbatim = []Fact{{"baseline evidence", c.Book.Directory}}
	}
	if out > Text {
		s.Sections = []Section{documentedSteps(c)}
		drawBars(&s, c.Lines)
	}
	return s
}

// comparedFigures returns the table of measurements, and a list of caveats that explains missing and unreliable ones.
func comparedFigures(c reports.Comparison) Section {
	var caveats []string
	t := NumberTable(comparisonTitle, "measurement", "team", "excluding pauses", "document", "difference", "ratio")
	paused, doubted := false, false
	for _, l := range c.Lines {
		name := strings.ReplaceAll(string(l.Figure), "-", " ")
		if l.Application != "" {
			name += " of " + l.Application
		} else if l.Figure == reports.LostWritesFigure {
			name = "test writes lost"
		}
		value := func(whose string, v reports.Value) string {
			if v.Is == nil {
				caveats = append(caveats, fmt.Sprintf("%s, %s: %s", name, whose, v.Absent))
				return "–"
			}
			text := bound(v.AtLeast) + amount(*v.Is, l.Unit)
			if v.Unfit {
				doubted = true
				text += unreliableMark
			}
			return text
		}
		team := value("team", l.Team)
		book := value("document", l.Book)
		less := ""
		difference := "–"
		ratio := "–"
		if l.Team.LessPauses != nil {
			paused = true
			less = amount(*l.Team.LessPauses, l.Unit)
		}
		if l.Difference != nil {
			difference = bound(l.Team.AtLeast) + signedAmount(*l.Difference, l.Unit)
		}
		if l.Ratio != nil {
			ratio = bound(l.Team.AtLeast) + times(*l.Ratio)
		}
		t.AddRow(name, team, less, book, difference, ratio)
	}
	t.AddRow("verdict", c.Team.Verdict.Word(), "", c.Book.Verdict.Word(), "", "")
	caveats = append(caveats, c.Caveats...)
	if paused {
		caveats = append(caveats, "difference and ratio exclude pauses")
	}
	if doubted {
		caveats = append(caveats, strings.TrimSpace(unreliableMark)+" marks an unreliable measurement")
	}
	t.List = caveats
	return t.compact()
}

func amount(n int64, unit reports.Unit) string {
	if unit == reports.Milliseconds {
		return human(n)
	}
	return words.Number(n)
}

func signedAmount(n int64, unit reports.Unit) string {
	switch {
	case n < 0:
		return "−" + amount(-n, unit)
	case n > 0:
		return "+" + amount(n, unit)
	}
	return amount(0, unit)
}

// times formats a ratio with about three significant digits.
func times(ratio float64) string {
	switch {
	case ratio >= 100:
		return words.Number(int64(math.Round(ratio))) + "×"
	case ratio >= 10:
		return strconv.FormatFloat(ratio, 'f', 1, 64) + "×"
	}
	return strconv.FormatFloat(ratio, 'f', 2, 64) + "×"
}

func documentedSteps(c reports.Comparison) Section {
	t := Section{Title: "Steps of the documented procedure", Class: "folded", Columns: []Column{
		{"no.", NumberCell}, {"step", TextCell}, {"on", WordCell}, {"since the fault", NumberCell}, {"took", NumberCell},
	}}
	for _, s := range c.Steps {
		since := ""
		if s.Since != nil {
			since = "+" + secondsAt(*s.Since)
		}
		t.AddRow(strconv.Itoa(s.Number), s.Name, strings.Join(s.Hosts, ", "), since, human(s.Took))
	}
	return t
}

// drawBars adds bars to the rows that are times on the drill's clock, because only these share a scale.
func drawBars(s *Section, lines []reports.Line) {
	s.Legend = []LegendEntry{
		{chart.AsBar, chart.PhaseA, "the team"}, {chart.AsBar, chart.Paused, "time paused"}, {chart.AsBar, chart.PhaseB, "the documented procedure"},
	}
	part := func(paint chart.Paint, name string, ms int64) chart.Part {
		return chart.Part{Paint: paint, MS: float64(ms), Title: name + ": " + human(ms)}
	}
	pairs := map[int]chart.Pair{} // by row
	var lengths []float64
	for i, l := range lines {
		if l.Unit != reports.Milliseconds || l.Figure == reports.LostSpanFigure {
			continue
		}
		var pair chart.Pair
		if net, ok := l.Team.Net(); ok {
			pair.Upper = []chart.Part{part(chart.PhaseA, "the team", net), part(chart.Paused, "paused", *l.Team.Is-net)}
			lengths = append(lengths, float64(*l.Team.Is))
		}
		if ms := l.Book.Is; ms != nil {
			pair.Lower = []chart.Part{part(chart.PhaseB, "the documented procedure", *ms)}
			lengths = append(lengths, float64(*ms))
		}
		pairs[i] = pair
	}
	for i, pair := range pairs {
		pair.Scale = chart.Linear(lengths...)
		s.Rows[i].Bars = template.HTML(pair.SVG())
	}
}
