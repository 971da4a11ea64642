package sections

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
)

// maxNamedSteps is how many steps get a lane of their own. With more, the timeline would not fit the first screen.
const maxNamedSteps = 3

// timedStep is a line of a runbook or a step of a procedure, with the times at which it ran.
type timedStep struct {
	label string
	took  time.Duration
	bars  []chart.Bar
}

// hasFailed reports whether the step's last run has failed.
func (s timedStep) hasFailed() bool {
	return len(s.bars) > 0 && s.bars[len(s.bars)-1].Paint == chart.Failed
}

// longestSteps returns a lane for each of the longest steps, in the order in which they began. The line at which a runbook has
// failed is always one of them.
func (c course) longestSteps() (lanes []chart.Lane) {
	steps := c.timedLines()
	failed := slices.IndexFunc(steps, timedStep.hasFailed)
	if len(steps) == 0 {
		steps = c.timedSteps()
	}

	order := make([]int, len(steps))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(steps[b].took, steps[a].took) })
	named := order[:min(len(order), maxNamedSteps)]
	if failed >= 0 && !slices.Contains(named, failed) {
		named[len(named)-1] = failed
	}
	slices.Sort(named)

	for _, at := range named {
		s := steps[at]
		for i, bar := range s.bars {
			s.bars[i].Title = s.label + ": " + human(bar.To-bar.From)
		}
		lanes = append(lanes, chart.Lane{Name: words.Seconds(s.took), Label: s.label, Bars: s.bars})
	}
	return lanes
}

// timedLines returns the lines of a runbook in system containers.
func (c course) timedLines() (lines []timedStep) {
	for i, l := range c.Runbook.Times {
		line := timedStep{label: oneLine(l.Command, 300), took: l.Took}
		if at := harness.ParsePlace(l.Place).Innermost(); at.Line > 0 {
			line.label = fmt.Sprintf("%s:%d %s", path.Base(at.File), at.Line, line.label)
		}

		if len(c.Runbook.Periods) == len(c.Runbook.Times) {
			line.bars = lists.Map(c.Runbook.Periods[i], func(p harness.Period) chart.Bar {
				return chart.Bar{From: p.From.Milliseconds(), To: p.To.Milliseconds(), Paint: chart.Step}
			})
			if len(line.bars) > 0 && c.StoppedAt != nil && harness.ParsePlace(c.StoppedAt.Place).IsWithin(l.Place) {
				line.bars[len(line.bars)-1].Paint = chart.Failed
			}
		} else { // an older report says only when the line's commands ran on the hosts
			ran := lists.Filter(c.Steps, func(s reports.Step) bool { return harness.ParsePlace(s.Place).IsWithin(l.Place) })
			line.bars = lists.Map(ran, barOfStep)
		}
		lines = append(lines, line)
	}
	return lines
}

// timedSteps returns the steps of a documented procedure, or the commands of a runbook whose lines were not timed.
func (c course) timedSteps() (steps []timedStep) {
	for _, runs := range c.runsOfSteps() {
		bar := barOfSteps(runs)
		took := time.Duration(bar.To-bar.From) * time.Millisecond
		steps = append(steps, timedStep{label: oneLine(runs[0].Name, 300), took: took, bars: []chart.Bar{bar}})
	}

	// A runbook is itself the first step, and lasts until its last command has ended.
	if len(steps) > 1 && steps[0].bars[0].To >= steps[len(steps)-1].bars[0].To {
		return steps[1:]
	}
	return steps
}
