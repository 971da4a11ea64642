package sections

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
)

// endedWithoutApplication reports whether the drill ended before the fault because an application did not work.
func endedWithoutApplication(r reports.Report) bool {
	worked := finding(r, "applications-worked")
	return worked != nil && worked.Verdict != harness.Held
}

// outputChangesOf lists the changes of the checks' output.
func outputChangesOf(r reports.Report) Section {
	s := Section{Title: "Application changes"}
	for _, app := range r.Applications {
		for i, change := range app.Changes {
			if app.ChangesMore > 0 && i == len(app.Changes)-1 {
				s.List = append(s.List, fmt.Sprintf("%s of %s", words.Count(app.ChangesMore, "further change"), app.Name))
			}
			s.List = append(s.List, momentOfChange(r, change.At)+": "+outputChangeWords(app, change))
		}
	}
	return s
}

func momentOfChange(r reports.Report, at int64) string {
	struck := r.Moments[string(harness.Struck)]
	if at < struck {
		return "before the fault"
	}
	if collected, ok := r.Moments[string(harness.Collected)]; ok && at > collected {
		return "during the post-recovery tests"
	}
	return human(at-struck) + " after the fault"
}

func outputChangeWords(app reports.Application, c reports.OutputChange) string {
	return fmt.Sprintf("the check of %s prints %q instead of %q", app.Name, c.To, c.From)
}

// foreignKeysOf returns the hint for keys that nobody declared.
func foreignKeysOf(r reports.Report) Section {
	f := r.ForeignKeys
	if f == nil {
		return Section{}
	}
	return Section{Warnings: []Fact{{"hint", fmt.Sprintf(
		"etcd contains %s with no known owner, starting with %s. "+
			"To check the application that writes there, add it to applications in cluster.yaml.",
		words.Count(f.Keys, "key"), words.And(lists.Map(f.Prefixes, strconv.Quote)))}}}
}

var (
	applicationPaints = map[harness.ApplicationStatus]chart.Paint{harness.ApplicationUp: chart.Serving, harness.ApplicationDown: chart.Gap}
	applicationVerbs  = map[harness.ApplicationStatus]string{
		harness.ApplicationUp: "works", harness.ApplicationDown: "is down", harness.ApplicationUnseen: "cannot be checked",
	}
)

func applicationSpanWords(app reports.Application, s reports.ApplicationSpan) string {
	return strings.TrimSuffix(app.Name+" "+applicationVerbs[s.Status]+": "+s.Text, ": ")
}

// application returns the lane of an application. It is blank where the check could not run.
func (c course) application(app reports.Application) chart.Lane {
	lane := chart.Lane{Name: app.Name}
	for _, s := range app.Spans {
		if paint, seen := applicationPaints[s.Status]; seen {
			title := fmt.Sprintf("for %s from %s, %s", human(s.To-s.From), c.clock(s.From), applicationSpanWords(app, s))
			lane.Bars = append(lane.Bars, chart.Bar{From: s.From, To: s.To, Paint: paint, Title: title})
		}
	}
	for _, change := range app.Changes {
		lane.Points = append(lane.Points, chart.Point{At: change.At, Paint: chart.Changed, Title: outputChangeWords(app, change) + " at " + c.clock(change.At)})
	}
	return lane
}

// applicationEvents returns the timeline events of all applications.
func (c course) applicationEvents() (all []event) {
	for _, app := range c.Applications {
		for _, s := range app.Spans {
			all = append(all, event{at: s.From, text: applicationSpanWords(app, s)})
		}
		for _, change := range app.Changes {
			all = append(all, event{at: change.At, text: outputChangeWords(app, change)})
		}
	}
	return all
}

// withApplications extends a legend entry if the application lanes use the same paint.
func (c course) withApplications(entry LegendEntry) LegendEntry {
	if len(c.Applications) > 0 {
		entry.Text += map[chart.Paint]string{chart.Serving: ", or an application works", chart.Gap: ", or an application's check fails"}[entry.Paint]
	}
	return entry
}
