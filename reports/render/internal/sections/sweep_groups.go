package sections

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// group is the points that differ in nothing but the size of the database. A line is fitted through them.
type group struct {
	policy.Point // of its first point
	points       []measuredPoint
}

// measuredPoint is a point with its runs.
type measuredPoint struct {
	policy.Point
	summary *policy.Summary // nil if no run was made
	runs    []policy.Run
}

// groupsOf sorts the measured points into groups, in the sweep's order.
func groupsOf(result policy.Result) []group {
	var groups []group
	for _, p := range result.Points() {
		of := measuredPoint{Point: p}
		for i := range result.Summaries {
			if result.Summaries[i].Point == p {
				of.summary = &result.Summaries[i]
			}
		}
		for _, r := range result.Runs {
			if r.Point == p {
				of.runs = append(of.runs, r)
			}
		}
		if len(of.runs) == 0 {
			continue
		}
		at := slices.IndexFunc(groups, func(g group) bool { return curve(g.Point) == curve(p) })
		if at < 0 {
			groups = append(groups, group{Point: p})
			at = len(groups) - 1
		}
		groups[at].points = append(groups[at].points, of)
	}
	return groups
}

// curve is a point without its size.
func curve(p policy.Point) policy.Point {
	p.Size = 0
	return p
}

// title names the settings that the points share.
func (g group) title() string {
	return fmt.Sprintf("%s, %s, values of %d bytes", g.Procedure, words.Count(g.Members, "member"), g.ValueSize)
}

// fit is the line through a phase of a group.
func (g group) fit(fits []policy.Fit, phase policy.Phase) (policy.Fit, bool) {
	i := slices.IndexFunc(fits, func(f policy.Fit) bool {
		return f.Phase == phase && f.Procedure == g.Procedure && f.Members == g.Members && f.ValueSize == g.ValueSize
	})
	if i < 0 {
		return policy.Fit{}, false
	}
	return fits[i], true
}
