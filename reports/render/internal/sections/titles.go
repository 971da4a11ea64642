package sections

import (
	"cmp"

	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func (o Outcome) identity() identity.Drill {
	d := identity.Of(o.Report)
	d.Scenario = cmp.Or(o.Scenario, d.Scenario) // a drill with an internal error has no report
	return d
}

// Titles returns the title of each drill, for tables, JUnit and annotations.
func Titles(drills []Outcome) []string { return identity.Titles(lists.Map(drills, Outcome.identity)) }

// verdictName returns the drill's name in its verdict line. Programs match that line, so it has no interruption, and has the
// victims only if the command varied them.
func (o Outcome) verdictName() string {
	d := o.identity()
	d.Interruption = ""
	if !isVaried(o.Report) {
		d.Victims = ""
	}
	return d.Title()
}
