package sections

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

// Trend returns the sections of a trend: the files, and a table for each kind of recovery.
func Trend(t trend.Trend) Result {
	tone := harness.Held
	switch {
	case t.Change.Worse():
		tone = harness.Violated
	case t.Change == trend.TooFew:
		tone = harness.Inconclusive
	}
	sections := []Section{trendSources(t)}
	for _, r := range t.Recoveries {
		sections = append(sections, trendRows(t, r))
	}
	return Result{Verdict: string(t.Change), Tone: tone.String(), Title: trendWords(t), Sections: append(sections, Section{Note: trendMethod(t)})}
}

func trendWords(t trend.Trend) string {
	if len(t.Sources) < 2 {
		return "a trend requires at least two files"
	}
	from := t.Sources[0]
	to := t.Sources[len(t.Sources)-1]
	first, last := from.Name, to.Name
	failed := ""
	if to.Unrecovered > 0 {
		failed = fmt.Sprintf("; in %s %d of %d runs did not recover", last, to.Unrecovered, to.Counted)
	}
	switch t.Change {
	case trend.NoLonger:
		return "a configuration that always recovered in " + first + " no longer does in " + last + failed
	case trend.LessOften:
		return "recoveries fail more often in " + last + " than in " + first + failed
	case trend.MoreOften:
		return "recoveries fail less often in " + last + " than in " + first + failed
	case trend.Slower:
		return "restoring takes longer in " + last + " than in " + first + failed
	case trend.Faster:
		return "restoring takes less time in " + last + " than in " + first + failed
	case trend.TooFew:
		return "there are too few runs to determine whether restore times changed between " + first + " and " + last + failed
	}
	return "between " + first + " and " + last + " there is no statistically significant change" + failed
}

// trendSources gives each file the letter that heads its columns of measurements.
func trendSources(t trend.Trend) Section {
	sources := Section{Columns: []Column{
		{"", HeadingCell}, {"file", WordCell}, {"first run", WordCell}, {"runs", NumberCell}, {"counted", NumberCell}, {"not recovered", NumberCell},
		{"firedrill", WordCell}, {"etcd", WordCell}, {"cores", NumberCell},
	}}
	for i, s := range t.Sources {
		cores := "–"
		if s.CPUs > 0 {
			cores = fmt.Sprint(s.CPUs)
		}
		sources.AddRow(strings.ToUpper(letter(i)), s.Name, s.Started.UTC().Format(time.DateOnly), fmt.Sprint(s.Runs), fmt.Sprint(s.Counted), fmt.Sprint(s.Unrecovered), s.Firedrill, s.Etcd, cores)
	}
	if len(t.Differences) > 0 {
		sources.Warnings = []Fact{{"setup differs", strings.Join(t.Differences, "; ")}}
	}
	return sources
}

// shownSources are the columns that fit on a page: the first and the newest.
func shownSources(n int) []int {
	const maxListed = 3
	shown := []int{0}
	for i := max(1, n-maxListed+1); i < n; i++ {
		shown = append(shown, i)
	}
	return shown
}

// trendRows is a row for each phase of a subject.
func trendRows(t trend.Trend, of trend.Recovery) Section {
	rows := NumberTable(of.String(), "phase")
	shown := shownSources(len(t.Sources))
	for _, i := range shown {
		file := strings.ToUpper(letter(i))
		rows.Columns = append(rows.Columns, Column{file + " p50", NumberCell}, Column{"worst", NumberCell}, Column{"n", NumberCell})
	}
	rows.Columns = append(rows.Columns, Column{"ratio", NumberCell}, Column{"p", NumberCell}, Column{"change", WordCell})
	for _, r := range lists.Filter(t.Rows, func(r trend.Row) bool { return r.Subject == of.Subject }) {
		cells := []string{string(r.Phase)}
		for _, i := range shown {
			f := r.Figures[i]
			cells = append(cells, cell(f.P50), cell(f.Worst), fmt.Sprint(f.Of))
		}
		ratio, p := "–", "–"
		if r.Ratio > 0 {
			ratio = fmt.Sprintf("%.2f", r.Ratio)
		}
		if r.P < 1 || r.Change == trend.Unchanged {
			p = fmt.Sprintf("%.3f", r.Adjusted)
		}
		rows.AddRow(append(cells, ratio, p, changeWords(r.Change))...)
	}
	if slices.Max(of.Unrecovered) > 0 {
		rows.Warnings = []Fact{{"not recovered", trendRecovery(t, of)}}
	}
	return rows
}

// trendRecovery says how many runs of a subject did not recover. They have no times.
func trendRecovery(t trend.Trend, r trend.Recovery) string {
	var counts []string
	for _, i := range shownSources(len(t.Sources)) {
		counts = append(counts, fmt.Sprintf("%s %d of %d", strings.ToUpper(letter(i)), r.Unrecovered[i], r.Counted[i]))
	}
	text := strings.Join(counts, ", ")
	if r.P < 1 {
		text += fmt.Sprintf("; p %.3f", r.Adjusted)
	}
	return text + ": " + changeWords(r.Change)
}

func changeWords(c trend.Change) string {
	if c.Worse() {
		return strings.ToUpper(string(c))
	}
	return string(c)
}

func trendMethod(t trend.Trend) string {
	names := lists.Distinct(t.Rows, func(r trend.Row) string { return string(r.Phase) })
	text := fmt.Sprintf("The last file is compared with the first using the two-sided Mann-Whitney U test. "+
		"p is adjusted for the number of rows (Benjamini-Hochberg, separately for slower and faster); p below %g counts as a change. "+
		"The ratio compares the medians, and n is the number of measurements. Phases: %s.",
		statistics.Alpha, strings.Join(names, ", "))
	if slices.Contains(names, "recovery_time") {
		text += " The verdict ignores recovery_time, which mostly repeats the outage."
	}
	if slices.ContainsFunc(t.Recoveries, func(r trend.Recovery) bool { return slices.Max(r.Unrecovered) > 0 }) {
		text += " Runs that did not recover have no times. Fisher's exact test, adjusted in the same way, determines whether such runs increased. " +
			"After any increase, even an insignificant one, the remaining runs are not reported as unchanged or faster."
	}
	if len(shownSources(len(t.Sources))) < len(t.Sources) {
		text += " Only the newest of the intermediate files are shown."
	}
	return text
}
