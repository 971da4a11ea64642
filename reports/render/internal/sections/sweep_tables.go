package sections

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

const tooFewRuns = "too few runs"

// withoutEmptyFigures removes the columns that have no measurement in any row.
func (s Section) withoutEmptyFigures() Section {
	for i := len(s.Columns) - 1; i >= 0 && len(s.Rows) > 0; i-- {
		if !slices.ContainsFunc(s.Rows, func(r Row) bool { return !slices.Contains([]string{"", "–", tooFewRuns}, r.Cells[i]) }) {
			s = s.withoutColumn(i)
		}
	}
	return s
}

// overview is a row for each size: how the drills went.
func (g group) overview() Section {
	t := NumberTable("Drills of "+g.title(), "size", "snapshot", "runs", "passed", "counted", "no recovery observed", "lost more than expected")
	for _, p := range g.points {
		if s := p.summary; s != nil {
			t.AddRow(s.Size.String(), p.snapshotSize(), fmt.Sprint(s.Runs), fmt.Sprint(s.Held), fmt.Sprint(s.Counted), fmt.Sprint(s.Unrecovered), fmt.Sprint(s.Exceeded))
		}
	}
	for _, i := range []int{len(t.Columns) - 1, len(t.Columns) - 2} { // the two columns that count problems
		if !slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Cells[i] != "0" }) {
			t = t.withoutColumn(i)
		}
	}
	return t.withoutEmptyFigures()
}

// snapshotSize is how large the largest snapshot was that a configuration's runs restored.
func (p measuredPoint) snapshotSize() string {
	var bytes int64
	for _, run := range p.runs {
		bytes = max(bytes, run.DatabaseBytes)
	}
	return sizeCell(bytes)
}

func spreadTable(title, subject string) Section {
	return NumberTable(title, subject, "size", "n", "p50", "median (conf. interval)", "p95", "worst")
}

// addSpread adds a row to a spreadTable for each size that has the measurement.
func (g group) addSpread(t *Section, figure string, show func(int64) string, of func(policy.Summary) policy.Spread) {
	for _, p := range g.points {
		if p.summary == nil || of(*p.summary).Of == 0 {
			continue
		}
		s := of(*p.summary)
		t.AddRow(figure, p.Size.String(), fmt.Sprint(s.Of), show(s.P50), between(s, show), p95(s, show), show(s.Worst))
		figure = ""
	}
}

// phases shows the parts of the backup and of the procedure. They have their own table, because none counts from the fault.
func (g group) phases() Section {
	t := spreadTable("Phases of "+g.title(), "phase")
	for _, phase := range policy.Phases() {
		if phase != policy.Outage {
			g.addSpread(&t, phase.Words(), human, func(s policy.Summary) policy.Spread { return s.Phases[phase] })
		}
	}
	return t.withoutEmptyFigures()
}

// spreads shows how the times from the fault and the losses are spread over the runs of each size.
func (g group) spreads() Section {
	t := spreadTable("Measurements of "+g.title(), "measurement")
	g.addApplications(&t)
	g.addSpread(&t, "recovery time", human, func(s policy.Summary) policy.Spread { return s.RecoveryTime })
	g.addSpread(&t, "fault → first write", human, func(s policy.Summary) policy.Spread { return s.Recovered })
	for _, p := range g.points {
		if s := p.summary; s != nil && s.UnrecoveredMS > 0 {
			t.AddRow("still down after", p.Size.String(), fmt.Sprint(s.Unrecovered), "", "", "", beyond(s.UnrecoveredMS))
		}
	}
	g.addSpread(&t, "loss, in time", human, func(s policy.Summary) policy.Spread { return s.LostMS })
	g.addSpread(&t, "loss, in test writes", words.Number, func(s policy.Summary) policy.Spread { return s.LostWrites })
	g.addSpread(&t, "maximum expected loss", human, func(s policy.Summary) policy.Spread { return s.BoundMS })
	g.addSpread(&t, policy.Outage.Words(), human, func(s policy.Summary) policy.Spread { return s.Phases[policy.Outage] })
	return t.withoutEmptyFigures()
}

// addApplications adds the lost records and the outage of each application.
func (g group) addApplications(t *Section) {
	var all []policy.ApplicationSummary
	for _, p := range g.points {
		if p.summary != nil {
			all = append(all, p.summary.Applications...)
		}
	}
	for _, name := range lists.Distinct(all, func(a policy.ApplicationSummary) string { return a.Name }) {
		in := func(s policy.Summary) *policy.ApplicationSummary {
			return cmp.Or(lists.Find(s.Applications, func(a policy.ApplicationSummary) bool { return a.Name == name }), &policy.ApplicationSummary{})
		}
		outage := "outage of " + name
		if slices.ContainsFunc(all, func(a policy.ApplicationSummary) bool { return a.Name == name && a.AtLeast }) {
			outage += ", at least"
		}
		g.addSpread(t, "lost records of "+name, words.Number, func(s policy.Summary) policy.Spread { return in(s).LostRecords })
		g.addSpread(t, outage, human, func(s policy.Summary) policy.Spread { return in(s).Outage })
	}
}

// beyond formats a duration as a lower bound.
func beyond(ms int64) string { return "> " + human(ms) }

func p95(s policy.Spread, show func(int64) string) string {
	if s.P95 == nil {
		return tooFewRuns
	}
	return show(*s.P95)
}

func between(s policy.Spread, show func(int64) string) string {
	if s.Low == nil || s.High == nil {
		return tooFewRuns
	}
	return fmt.Sprintf("%s – %s (%.0f %%)", show(*s.Low), show(*s.High), math.Floor(100*s.Confidence))
}

// fits returns a row for each phase through which a line was drawn. The outage has its own table, because it begins at the fault.
func (g group) fits(r policy.Result) []Section {
	phases := lists.Filter(phasesOf(r.Fits), func(p policy.Phase) bool { return p != policy.Outage })
	return []Section{g.fitTable(r, "Linear fits for ", phases...), g.fitTable(r, "Linear fit of the outage for ", policy.Outage)}
}

func (g group) fitTable(r policy.Result, title string, phases ...policy.Phase) Section {
	t := NumberTable(title+g.title(), "phase", "fixed", "growth", "R²", "residual", "max error", "n", "between")
	for _, phase := range phases {
		if f := g.fit(r.Fits, phase); f != nil {
			t.AddRow(f.Phase.Words(), rounded(f.Fixed), growth(f.PerGiB, f.To-f.From), fmt.Sprintf("%.3f", f.R2), rounded(f.Residual), rounded(f.Worst), fmt.Sprint(f.Figures), sizeCell(f.From)+" – "+sizeCell(f.To))
		}
	}
	return t
}

// phasesOf lists the phases of fits.
func phasesOf(fits []policy.Fit) []policy.Phase {
	return lists.Distinct(fits, func(f policy.Fit) policy.Phase { return f.Phase })
}

// rounded formats a computed number of milliseconds.
func rounded(ms float64) string { return human(int64(math.Round(ms))) }

// growth formats a slope, such as "375 ms per 10 MiB". Its unit fits into the range of measured sizes, so that the value is not
// an extrapolation.
func growth(msPerGiB float64, measuredRange int64) string {
	unit := int64(1 << 10)
	for _, larger := range []int64{100 << 10, 1 << 20, 10 << 20, 100 << 20, gib} {
		if larger <= measuredRange {
			unit = larger
		}
	}
	return rounded(msPerGiB*float64(unit)/gib) + " per " + strings.TrimPrefix(words.Bytes(unit), "1.0 ")
}

func (g group) everyRun() Section {
	t := Section{Title: "Runs of " + g.title(), Columns: []Column{
		{"database", HeadingCell}, {"run", NumberCell}, {"verdict", VerdictCell}, {"recovery time", NumberCell}, {"outage", NumberCell}, {"redundancy", NumberCell},
		{"lost", NumberCell}, {"expected", NumberCell}, {"test writes lost", NumberCell}, {"drill took", NumberCell}, {"seed", NumberCell}, {"", TextCell},
	}}
	for _, p := range g.points {
		for _, r := range p.runs {
			word := r.Verdict.Word()
			lost := "–"
			expected := "–"
			writes := "–"
			if r.Broke != "" {
				word = Broke
			}
			if r.Loss != nil {
				lost = human(r.Loss.LostMS)
				expected = human(r.Loss.BoundMS)
				writes = words.Number(r.Loss.LostWrites)
			}
			t.AddRow(r.Size.String(), strconv.Itoa(r.Number), word, cell(r.RecoveryTime()), cell(r.Phases[policy.Outage]), cell(redundantAfterStrike(r)),
				lost, expected, writes, cell(r.Took), strconv.FormatInt(r.Seed, 10), problemsOf(r))
		}
	}
	return t.withoutEmptyFigures()
}

// redundantAfterStrike returns the time from the fault to full redundancy without the harness overhead, or 0 if it is not known.
// A run records redundancy from the procedure's beginning, and the first write from both moments.
func redundantAfterStrike(r policy.Run) int64 {
	if r.Recovered == 0 || r.Phases[policy.Ack] == 0 || r.Phases[policy.Redundancy] == 0 {
		return 0
	}
	return r.Recovered - r.Own - r.Phases[policy.Ack] + r.Phases[policy.Redundancy]
}
