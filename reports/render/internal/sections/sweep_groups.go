package sections

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// group is a set of configurations that differ only in database size. Each linear fit covers one group.
type group struct {
	policy.Point // of its first configuration
	points       []measuredPoint
}

// measuredPoint is a configuration with its runs.
type measuredPoint struct {
	policy.Point
	summary *policy.Summary // nil if no run was made
	runs    []policy.Run
}

// groupsOf sorts the measured configurations into groups, in the sweep's order.
func groupsOf(result policy.Result) []group {
	var groups []group
	for _, p := range result.Points() {
		of := measuredPoint{
			Point:   p,
			summary: lists.Find(result.Summaries, func(s policy.Summary) bool { return s.Point == p }),
			runs:    lists.Filter(result.Runs, func(r policy.Run) bool { return r.Point == p }),
		}
		if len(of.runs) == 0 {
			continue
		}
		if g := lists.Find(groups, func(g group) bool { return curve(g.Point) == curve(p) }); g != nil {
			g.points = append(g.points, of)
		} else {
			groups = append(groups, group{p, []measuredPoint{of}})
		}
	}
	return groups
}

// curve is a configuration without its size.
func curve(p policy.Point) policy.Point {
	p.Size = 0
	return p
}

// title names the settings that the configurations share.
func (g group) title() string {
	return fmt.Sprintf("%s, %s, values of %d bytes", g.Procedure, words.Count(g.Members, "member"), g.ValueSize)
}

// fit is the line through a phase of a group, or nil.
func (g group) fit(fits []policy.Fit, phase policy.Phase) *policy.Fit {
	return lists.Find(fits, func(f policy.Fit) bool {
		return f.Phase == phase && f.Procedure == g.Procedure && f.Members == g.Members && f.ValueSize == g.ValueSize
	})
}
