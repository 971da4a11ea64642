package sections

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// withHostNames returns a copy of a report whose sentences have the user's host names. The cause and the lacks have them
// already. Steps and the timeline keep the drill's names, as the evidence does.
func withHostNames(r reports.Report) reports.Report {
	named := r.WithHostNames
	r.Diagnosis, r.Procedure.Detail = named(r.Diagnosis), named(r.Procedure.Detail)
	r.Findings = lists.Map(r.Findings, func(f harness.Finding) harness.Finding {
		f.Detail, f.Offending = named(f.Detail), lists.Map(f.Offending, named)
		return f
	})
	r.Gaps = lists.Map(r.Gaps, func(g reports.Gap) reports.Gap {
		g.Cause = named(g.Cause)
		return g
	})
	r.Runbook.Notes = lists.Map(r.Runbook.Notes, func(n harness.RunbookNote) harness.RunbookNote {
		n.Hosts = lists.Map(n.Hosts, named)
		return n
	})
	if r.Changes != nil {
		r.Changes = lists.Map(r.Changes, func(c harness.Change) harness.Change {
			c.Members = lists.Map(c.Members, named)
			return c
		})
	}
	if r.Complication != nil {
		c := *r.Complication
		c.Text, r.Complication = named(c.Text), &c
	}
	return r
}
