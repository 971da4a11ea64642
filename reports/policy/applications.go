package policy

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// ApplicationOutage is the outage of a declared application in one run, without the part that lies in Run.Prepared.
type ApplicationOutage struct {
	Name   string `json:"name"`
	Outage int64  `json:"outage_ms"`
	// AtLeast is true if Outage is a lower bound: no recovery was observed, or the application's check could not run for a
	// while.
	AtLeast bool `json:"at_least,omitempty"`
}

// ApplicationSummary has the outages of a declared application in the counted runs of one configuration.
type ApplicationSummary struct {
	Name    string `json:"name"`
	Outage  Spread `json:"outage_ms"`
	AtLeast bool   `json:"at_least,omitempty"` // one of them is only a lower bound
}

// noteApplications adds the outages of the applications. Prepared must be set.
func (r *Run) noteApplications(report reports.Report) {
	began := report.Moments[string(harness.ProcedureBegan)]
	for _, app := range report.Applications {
		outage := app.Outage - app.Time(harness.ApplicationDown, began-r.Prepared, began)
		r.Applications = append(r.Applications, ApplicationOutage{Name: app.Name, Outage: outage, AtLeast: app.OutageOpen || app.Unseen > 0})
	}
}

func summariseApplications(runs []Run) (summaries []ApplicationSummary) {
	var all []ApplicationOutage
	for _, run := range lists.Filter(runs, Run.Counts) {
		all = append(all, run.Applications...)
	}
	for _, name := range lists.Distinct(all, func(a ApplicationOutage) string { return a.Name }) {
		its := lists.Filter(all, func(a ApplicationOutage) bool { return a.Name == name })
		summaries = append(summaries, ApplicationSummary{
			Name:    name,
			Outage:  SpreadOf(lists.Map(its, func(a ApplicationOutage) int64 { return a.Outage })),
			AtLeast: lists.Count(its, func(a ApplicationOutage) bool { return a.AtLeast }) > 0,
		})
	}
	return summaries
}
