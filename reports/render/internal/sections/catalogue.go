package sections

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Catalogue returns the sections of the catalogue: the measurements of all scenarios, variants, hazards and required checks.
// If there are drills, only their runtimes get columns.
func Catalogue(all []harness.Scenario, runtimes []string, drills []reports.Report) Result {
	c := catalogue{all: all, runtimes: runtimes, drills: drills}
	if len(drills) > 0 {
		c.runtimes = lists.Filter(runtimes, func(rt string) bool {
			return slices.ContainsFunc(drills, func(r reports.Report) bool { return r.Runtime == rt })
		})
	}
	return Result{Markup: true, Sections: []Section{c.provenance(), c.figures(), c.variants(), c.hazards(), c.promises()}}
}

type catalogue struct {
	all      []harness.Scenario
	runtimes []string
	drills   []reports.Report
}

func (c catalogue) tally(sc harness.Scenario, runtime string) reports.Tally {
	return reports.Count(lists.Filter(c.drills, func(r reports.Report) bool { return r.Scenario == sc.Name && r.Runtime == runtime }))
}

// each returns one cell for each runtime.
func (c catalogue) each(sc harness.Scenario, cell func(reports.Tally) string) []string {
	return lists.Map(c.runtimes, func(rt string) string { return cell(c.tally(sc, rt)) })
}

// columns returns the columns of a measurement, one for each runtime.
func (c catalogue) columns(figure string) []Column {
	return lists.Map(c.runtimes, func(rt string) Column { return Column{figure + ", " + rt, NumberCell} })
}

// provenance says where the measurements come from, and how to read them.
func (c catalogue) provenance() (s Section) {
	if len(c.drills) > 0 {
		s.Paragraphs = append(s.Paragraphs, c.verdicts()+" "+c.conditions())
	}
	text := "Each value is a median, with the number of drills in brackets. For an even number of drills, the lower middle value is used."
	if n := c.measuredOnce(); n > 0 {
		text += fmt.Sprintf(" **For %d of %s, each value comes from a single drill**, so small differences are not significant.", n,
			words.Count(len(c.all), "scenario"))
	}
	s.Paragraphs = append(s.Paragraphs, text+" If the machine was overloaded, a drill's verdict and hazards count, but its measurements do not.")
	text = fmt.Sprintf("The outage is the sum of all gaps of more than %d ms without an acknowledged write. ≥ means that service "+
		"did not recover. The loss is the number of acknowledged writes that were lost, and the period that they span.", harness.GapThreshold.Milliseconds())
	if every := c.backups(); every != "" {
		text += " A restore loses all writes after the newest backup. Here a backup starts " + every + ", so you may lose more."
	}
	s.Paragraphs = append(s.Paragraphs, text)
	return s
}

// measuredOnce returns the number of measured scenarios that have at most one timed drill on each runtime.
func (c catalogue) measuredOnce() int {
	return lists.Count(c.all, func(sc harness.Scenario) bool {
		most := 0
		for _, rt := range c.runtimes {
			most = max(most, c.tally(sc, rt).Timed)
		}
		return most == 1
	})
}

// verdicts says how many drills ran, and how many of them passed.
func (c catalogue) verdicts() string {
	parts := make([]string, len(c.runtimes))
	held := 0
	unfit := 0
	unmet := 0
	for i, rt := range c.runtimes {
		t := reports.Count(lists.Filter(c.drills, func(r reports.Report) bool { return r.Runtime == rt }))
		held += t.Held
		unfit += t.Unfit
		unmet += t.Unmet
		parts[i] = fmt.Sprintf("%d on the %s runtime", t.Drills, rt)
	}
	text := fmt.Sprintf("The tables are based on %s: %s. Of these, %d passed.", words.Count(len(c.drills), "drill"), words.And(parts), held)
	if unfit > 0 {
		text += fmt.Sprintf(" In %d, the machine was overloaded.", unfit)
	}
	if unmet > 0 {
		text += fmt.Sprintf(" In %d, a precondition was not met.", unmet)
	}
	return text
}

// conditions says with which versions, cores and flags the drills ran, and when.
func (c catalogue) conditions() string {
	etcd := map[string]bool{}
	builds := map[string]bool{}
	cores := map[string]bool{}
	flags := map[string]int{}
	var latest time.Time
	for _, r := range c.drills {
		etcd[orUnknown(r.EtcdVersion)] = true
		builds[buildName(r.Firedrill)] = true
		if r.CPUs > 0 {
			cores[words.Count(r.CPUs, "core")] = true
		} else {
			cores["an unknown number of cores"] = true
		}
		if r.Started.After(latest) {
			latest = r.Started
		}
		// Only the command in Rerun tells which flags changed the scenario.
		usual := fmt.Sprintf("firedrill run %s --runtime %s --seed %d", r.Scenario, r.Runtime, r.Seed)
		if own := strings.TrimSpace(strings.TrimPrefix(r.Rerun, usual)); r.Rerun != own && own != "" && own != "--strict" && own != "--strict=true" {
			flags[own]++
		}
	}
	var text strings.Builder
	fmt.Fprintf(&text, "The drills ran on %s, with etcd %s and %s. The last drill began on %s.",
		sortedList(cores), sortedList(etcd), sortedList(builds), latest.UTC().Format(time.DateOnly))
	for _, own := range slices.Sorted(maps.Keys(flags)) {
		fmt.Fprintf(&text, " %s used the flags %s.", words.Count(flags[own], "drill"), code(own))
	}
	return text.String()
}

// pseudoVersion matches the version that Go gives to a commit without a tag.
var pseudoVersion = lazyregexp.New(`[-.]\d{14}-([0-9a-f]{7})[0-9a-f]{5}$`)

// buildName returns a version of firedrill in a form that a reader can look up.
func buildName(version string) string {
	if strings.HasSuffix(version, "+dirty") {
		return "a development build of firedrill"
	}
	if match := pseudoVersion.FindStringSubmatch(version); match != nil {
		return "firedrill at commit " + match[1]
	}
	return "firedrill " + orUnknown(version)
}

func sortedList(set map[string]bool) string {
	return Escape(words.And(slices.Sorted(maps.Keys(set))))
}

// backups describes the backup intervals of the scenarios.
func (c catalogue) backups() string {
	every := map[string]bool{}
	for _, sc := range c.all {
		if sc.Backups.Every > 0 {
			every["every "+Limit(sc.Backups.Every)] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(every)), " or ")
}

// figures returns the table of all scenarios, by document. Figures come before the summaries, so that they line up in a terminal.
func (c catalogue) figures() Section {
	s := Section{Columns: slices.Concat([]Column{{"scenario", HeadingCell}}, c.columns("outage"), c.columns("loss"),
		[]Column{{"disaster and recovery", TextCell}, {"section of the document", TextCell}})}
	documentOf := func(sc harness.Scenario) string { return cmp.Or(sc.Source.Document, "without a document") }
	for _, document := range lists.Distinct(c.all, documentOf) {
		s.AddRow(append([]string{"**" + Escape(document) + "**"}, make([]string, len(s.Columns)-1)...)...)
		for _, sc := range lists.Filter(c.all, func(sc harness.Scenario) bool { return documentOf(sc) == document }) {
			described := []string{Escape(sc.Summary), cmp.Or(Escape(sc.Source.Section), "none")}
			s.AddRow(slices.Concat([]string{code(sc.Name)}, c.each(sc, outageFigure), c.each(sc, lossFigure), described)...)
		}
	}
	return s
}

// variants lists the scenarios that recover from the same disaster in different ways, so that they can be compared.
func (c catalogue) variants() Section {
	s := Section{Title: "Variants", Columns: slices.Concat([]Column{{"scenario", HeadingCell}}, c.columns("gaps"), c.columns("redundancy"))}
	for _, base := range c.all {
		variants := lists.Filter(c.all, func(sc harness.Scenario) bool { return sc.VariantOf == base.Name })
		if len(variants) == 0 {
			continue
		}
		for _, sc := range slices.Insert(variants, 0, base) {
			s.AddRow(slices.Concat([]string{code(sc.Name)}, c.each(sc, gapsFigure), c.each(sc, redundancyFigure))...)
		}
	}
	if len(s.Rows) > 0 {
		s.Paragraphs = []string{"A variant changes one thing in a scenario. This table adds two measurements from the same drills. " +
			"The first is the number of gaps in the outage. " +
			"Redundancy is the time from the start of the procedure until all voting members are healthy and in sync."}
	}
	return s
}

const notMeasured = "not measured"

// outageFigure returns the outage, with the number of drills that have a measurement and the number that passed.
func outageFigure(t reports.Tally) string {
	if t.Drills == 0 {
		return notMeasured
	}
	var notes []string
	if t.Timed > 0 {
		notes = append(notes, fmt.Sprint(t.Timed))
	}
	if t.Unfit > 0 {
		notes = append(notes, fmt.Sprintf("%d of %d overloaded", t.Unfit, t.Drills))
	}
	if t.Unmet > 0 {
		notes = append(notes, fmt.Sprintf("%d of %d with unmet preconditions", t.Unmet, t.Drills))
	}
	if t.Held < t.Drills {
		notes = append(notes, fmt.Sprintf("**%d of %d passed**", t.Held, t.Drills))
	}
	return measured(t, median(t.Outage, human)) + " (" + strings.Join(notes, "; ") + ")"
}

// measured returns the text of a measurement, or the reason why there is none.
func measured(t reports.Tally, text string) string {
	switch {
	case t.Drills == 0:
		return notMeasured
	case t.Timed == 0:
		return "no data"
	}
	return text
}

func gapsFigure(t reports.Tally) string { return measured(t, median(t.Gaps, words.Number)) }

func redundancyFigure(t reports.Tally) string {
	text := median(t.Redundancy, human)
	if missing := t.Timed - t.Redundancy.Of; missing > 0 && t.Redundancy.Of > 0 {
		text += fmt.Sprintf("; not observed in %d", missing)
	}
	return measured(t, text)
}

func lossFigure(t reports.Tally) string {
	if t.Loss.Of == 0 {
		return measured(t, "unknown")
	}
	text := "none"
	switch {
	case t.Loss.LostWrites > 0:
		text = words.Count(t.Loss.LostWrites, "write")
		if t.Loss.LostSpan > 0 {
			text += ", " + human(t.Loss.LostSpan)
		}
	case t.Loss.Most > 0:
		text += ", at most " + words.Count(t.Loss.Most, "write")
	}
	if t.Loss.Unknown > 0 {
		text += fmt.Sprintf("; unknown in %d", t.Loss.Unknown)
	}
	return text
}

var escapes = strings.NewReplacer("\n", " ", `\`, `\\`, "|", `\|`, "&", "&amp;", "<", "&lt;", "*", `\*`, "`", "\\`")

// Escape returns a text on one line, without Markdown's markup.
func Escape(text string) string { return escapes.Replace(strings.TrimSpace(text)) }

func code(name string) string { return "`" + name + "`" }
