package sections

import (
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
)

// sweepCharts returns the chart of the restore times, and the other charts. The outage has one only if it adds something.
func sweepCharts(r policy.Result, groups []group) (restores Section, others []Section) {
	recovered, outage, loss := spreadsOf(r)
	if slices.ContainsFunc(r.Runs, outageDiffers) {
		others = append(others, outage.chart(groups))
	}
	return recovered.chart(groups), append(others, loss.chart(groups), recoveryStacks.chart(groups), backupStacks.chart(groups))
}

// outageDiffers reports whether a run's outage exceeds its recovery time by more than a tenth.
func outageDiffers(run policy.Run) bool {
	outage, seen := run.Phases[policy.Outage]
	return seen && outage-run.RecoveryTime() > run.RecoveryTime()/10
}

// usedLegend returns the entries whose paint is in one of the charts. It reads the classes in the SVG, because package
// chart decides which paint a dot gets, and whether a target fits on the axis.
func usedLegend(legend []LegendEntry, pictures []Picture) []LegendEntry {
	used := map[chart.Paint]bool{}
	for _, p := range pictures {
		for _, rest := range strings.Split(string(p.SVG), ` class="`)[1:] {
			classes, _, _ := strings.Cut(rest, `"`)
			for class := range strings.FieldsSeq(classes) {
				used[chart.Paint(class)] = true
			}
		}
	}
	return lists.Filter(legend, func(e LegendEntry) bool { return used[e.Paint] })
}

// stacks defines a stacked bar chart of phases, with one bar per database size.
type stacks struct {
	id, title, text string
	parts           []part
}

// part is one segment of a bar: the median of a phase. If fromBegin is set, the phase is measured from the start of the
// procedure, so the earlier segments are subtracted.
type part struct {
	paint     chart.Paint
	text      string
	phase     policy.Phase
	fromBegin bool
}

var recoveryStacks = stacks{
	"recover", "Phases of a recovery",
	"Median times from the start of the procedure, with one bar per database size.",
	[]part{
		{chart.PhaseA, "fetched onto the hosts", policy.Fetch, false},
		{chart.PhaseB, "verified", policy.VerifyFetched, false},
		{chart.PhaseC, "restored on the slowest host", policy.RestoreHost, false},
		{chart.PhaseD, "until the first acknowledged write", policy.Ack, true},
		{chart.PhaseE, "until full redundancy", policy.Redundancy, true},
	},
}

var backupStacks = stacks{
	"backup", "Phases of a backup", "Median times for the backup that was restored.",
	[]part{
		{chart.PhaseA, "snapshot saved and pulled", policy.Snapshot, false},
		{chart.PhaseB, "verified", policy.VerifyTaken, false},
		{chart.PhaseC, "uploaded", policy.Upload, false},
	},
}

func (k stacks) chart(groups []group) Section {
	v := Section{Title: k.title, About: k.text}
	v.Legend = lists.Map(k.parts, func(p part) LegendEntry { return LegendEntry{chart.AsBar, p.paint, p.text} })
	rows := lists.Map(groups, func(g group) []chart.Whole { return lists.Map(g.points, k.bar) })
	all := slices.Concat(rows...)
	if !slices.ContainsFunc(all, func(bar chart.Whole) bool { return len(bar.Parts) > 0 }) {
		return v
	}
	if slices.ContainsFunc(all, func(bar chart.Whole) bool { return strings.HasPrefix(bar.Note, ">") }) {
		v.About += " “>” means that none of the runs recovered."
	}
	scale := chart.StackScale(all)
	for i, g := range groups {
		var said []string
		for _, bar := range rows[i] {
			for _, p := range bar.Parts {
				said = append(said, p.Title)
			}
		}
		drawing := chart.Stack{Heading: headingOf(k.id, k.title, i, g, said), Scale: scale, Rows: rows[i]}
		v.Pictures = append(v.Pictures, Picture{Caption: g.title(), SVG: template.HTML(drawing.SVG())})
	}
	v.Legend = usedLegend(v.Legend, v.Pictures)
	return v
}

func headingOf(id, title string, i int, g group, said []string) chart.Heading {
	return chart.Heading{ID: fmt.Sprintf("%s-%d", id, i+1), Title: title + ": " + g.title(), Description: strings.Join(said, "; ")}
}

func (k stacks) bar(p measuredPoint) chart.Whole {
	bar := chart.Whole{Name: p.Size.String(), Note: "no data"}
	if p.summary == nil {
		return bar
	}
	total := 0.0
	for _, part := range k.parts {
		spread := p.summary.Phases[part.phase]
		ms := float64(spread.P50)
		if part.fromBegin {
			ms = max(ms-total, 0)
			bar.Worst = float64(spread.Worst)
		}
		if ms == 0 {
			continue
		}
		total += ms
		bar.Parts = append(bar.Parts, chart.Part{Paint: part.paint, MS: ms, Title: fmt.Sprintf("%s, %s: %s", p.Size, part.text, human(int64(ms)))})
		bar.Note = human(int64(total))
	}
	if k.id == recoveryStacks.id && len(bar.Parts) > 0 && p.summary.Unrecovered > 0 && p.summary.Recovered.Of == 0 {
		bar.Note = beyond(int64(total)) // these phases finished, but the recovery did not
	}
	return bar
}

// spreadOf defines a strip plot that shows one measurement of every run as a dot.
type spreadOf struct {
	id, title, text string
	figure          func(policy.Run) (ms int64, seen bool)
	median          func(policy.Summary) policy.Spread
	bounds          bool // also draw each run's maximum expected loss
	target          policy.Duration
}

func spreadsOf(result policy.Result) (recovered, outage, loss spreadOf) {
	recovered = spreadOf{
		id: "recovered", title: "Restore time of each run", text: "Each dot is a run.",
		figure: func(r policy.Run) (int64, bool) { return r.RecoveryTime(), r.RecoveryTime() > 0 },
		median: func(s policy.Summary) policy.Spread { return s.RecoveryTime }, target: result.Policy.Targets.RTO,
	}
	outage = spreadOf{
		id: "outage", title: "Outage", text: "The sum of all gaps longer than 250 ms without an acknowledged write.",
		figure: func(r policy.Run) (int64, bool) { return r.Phases[policy.Outage], r.Phases[policy.Outage] > 0 },
		median: func(s policy.Summary) policy.Spread { return s.Phases[policy.Outage] },
	}
	loss = spreadOf{
		id: "loss", title: "Data loss", bounds: true,
		text: "The time between the first and last lost writes, compared with the maximum expected loss for the same run.",
		figure: func(r policy.Run) (int64, bool) {
			if r.Loss == nil {
				return 0, false
			}
			return r.Loss.LostMS, true
		},
		median: func(s policy.Summary) policy.Spread { return s.LostMS },
	}
	if result.Sweep.TimeScale > 1 {
		loss.text += " The RPO is not shown, because the drills used a shortened backup interval."
	} else {
		loss.target = result.Policy.Targets.RPO
	}
	return recovered, outage, loss
}

func (k spreadOf) chart(groups []group) Section {
	v := Section{Title: k.title, About: k.text, Legend: []LegendEntry{
		{chart.AsMark, chart.SeriesA, "a run"}, {chart.AsMark, chart.Uncounted, "an excluded run"}, {chart.AsLine, chart.Median, "the median"},
	}}
	if k.bounds {
		v.Legend = append(v.Legend, LegendEntry{chart.AsLine, chart.Bound, "a run's maximum expected loss"},
			LegendEntry{chart.AsMark, chart.Failed, "a larger loss than expected"})
	} else {
		v.Legend = append(v.Legend, LegendEntry{chart.AsMark, chart.Unended, "a run that had not recovered when monitoring ended"})
	}
	var limits []chart.Limit
	if k.target > 0 {
		limits = []chart.Limit{{MS: float64(time.Duration(k.target).Milliseconds()), Name: "target " + k.target.Words()}}
		v.Legend = append(v.Legend, LegendEntry{chart.AsLine, chart.Target, "the target"})
	}
	rows := lists.Map(groups, func(g group) []chart.Row { return lists.Map(g.points, k.row) })
	all := slices.Concat(rows...)
	if !slices.ContainsFunc(all, func(row chart.Row) bool { return len(row.Dots) > 0 }) {
		return v
	}
	scale := chart.StripScale(all, limits)
	for i, g := range groups {
		var said []string
		for _, row := range rows[i] {
			for _, d := range row.Dots {
				said = append(said, d.Title)
			}
		}
		strip := chart.Strip{Heading: headingOf(k.id, k.title, i, g, said), Scale: scale, Rows: rows[i], Limits: limits}
		p := Picture{Caption: g.title(), SVG: template.HTML(strip.SVG())}
		if scale.Logarithmic() {
			p.Axis = "logarithmic scale (base 10)"
		}
		v.Pictures = append(v.Pictures, p)
	}
	v.Legend = usedLegend(v.Legend, v.Pictures)
	return v
}

func (k spreadOf) row(p measuredPoint) chart.Row {
	row := chart.Row{Name: p.Size.String()}
	for _, r := range p.runs {
		ms, seen := k.figure(r)
		took := human(ms)
		open := false
		if !seen && !k.bounds && r.Unrecovered > 0 {
			ms = r.Unrecovered
			open = true
			took = beyond(ms) + ", not recovered when monitoring ended"
		}
		if !seen && !open {
			continue
		}
		dot := chart.Dot{MS: float64(ms), Open: open, Uncounted: !r.Counts(), Title: fmt.Sprintf("%s, run %d, seed %d: %s", r.Size, r.Number, r.Seed, took)}
		if k.bounds {
			dot.Exceeds = r.Loss.Exceeded()
			row.Bounds = append(row.Bounds, float64(r.Loss.BoundMS))
			dot.Title += ", expected at most " + human(r.Loss.BoundMS)
		}
		row.Dots = append(row.Dots, dot)
	}
	if p.summary != nil {
		if s := k.median(*p.summary); s.Of > 0 {
			row.Median = new(float64(s.P50))
		}
	}
	return row
}

const gib = 1 << 30

// fitsOf draws the computed lines, always with the measurements that they were computed from.
func fitsOf(result policy.Result, groups []group) (legend []LegendEntry, pictures []Picture) {
	for i, g := range groups {
		legend = append(legend, LegendEntry{chart.AsMark, chart.Series(i), g.title() + ": measured"})
	}
	for _, phase := range phasesOf(result.Fits) {
		pictures = append(pictures, fitPicture(result, groups, phase))
	}
	return append([]LegendEntry{{chart.AsFit, chart.SeriesA, "linear fit, in the colour of its data points"}}, usedLegend(legend, pictures)...), pictures
}

func fitPicture(result policy.Result, groups []group, phase policy.Phase) Picture {
	k := chart.Scatter{
		ID: "fit-" + string(phase), Title: phase.Words() + " by database size",
		Name: func(v float64) string { return policy.Size(v).String() },
	}
	k.Ticks = lists.Map(result.Sweep.Sizes, func(size policy.Size) float64 { return float64(size) })
	slices.Sort(k.Ticks)
	sizes := slices.Clone(k.Ticks)
	said := []string{"points are measured, dashed lines computed"}
	for i, g := range groups {
		cloud := chart.Cloud{Paint: chart.Series(i)}
		for _, p := range g.points {
			for _, r := range p.runs {
				if ms, ok := r.Phases[phase]; ok && r.Counts() {
					sizes = append(sizes, float64(r.DatabaseBytes))
					cloud.Points = append(cloud.Points, chart.XY{X: float64(r.DatabaseBytes), Y: float64(ms), Title: fmt.Sprintf("%s, run %d: %s", p.Size, r.Number, human(ms))})
				}
			}
		}
		if f := g.fit(result.Fits, phase); f != nil {
			at := func(bytes int64) float64 { return f.Fixed + f.PerGiB*float64(bytes)/gib }
			line := fmt.Sprintf("%s: %s + %s", g.title(), rounded(f.Fixed), growth(f.PerGiB, f.To-f.From))
			cloud.Lines = []chart.Segment{{FromX: float64(f.From), FromY: at(f.From), ToX: float64(f.To), ToY: at(f.To), Title: "computed: " + line}}
			said = append(said, line)
		}
		k.Clouds = append(k.Clouds, cloud)
	}
	k.X = chart.Linear(sizes...)
	k.Description = strings.Join(said, "; ")
	return Picture{Caption: phase.Words(), SVG: template.HTML(k.SVG()), Axis: "database size"}
}
