package sections

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// course is a report together with the timeline data that its charts and tables share.
type course struct {
	reports.Report
	end    int64    // the latest time in the report
	struck int64    // the time of the fault, or -1 if unknown
	marks  []moment // in order of time
}

// moment is a milestone of the drill (a harness.Mark) or of the team. key is the letter that labels it in the chart.
type moment struct {
	mark harness.Mark
	at   int64
	key  string
	text string
}

func courseOf(r reports.Report) course {
	c := course{Report: r, struck: -1, marks: peopleMoments(r.GameDay)}
	for name, at := range r.Moments {
		mark := harness.Mark(name)
		c.marks = append(c.marks, moment{mark: mark, at: at, text: momentText(mark)})
	}
	for _, m := range c.marks {
		c.end = max(c.end, m.at)
	}
	slices.SortFunc(c.marks, func(a, b moment) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(order(a.mark), order(b.mark)), cmp.Compare(a.mark, b.mark))
	})
	for i := range c.marks {
		c.marks[i].key = letter(i)
	}
	for _, s := range r.Strikes {
		c.end = max(c.end, s.At+s.Took)
	}
	if at, ok := c.at(harness.Struck); ok {
		c.struck = at
	} else if len(r.Strikes) > 0 {
		c.struck = r.Strikes[0].At
	}
	c.end = max(c.end, c.lastActivity())
	return c
}

// lastActivity returns when the last step, gap or effect on an application ended.
func (c course) lastActivity() int64 {
	last := lastOf(c.Kubernetes)
	for _, app := range c.Applications {
		for _, s := range app.Spans {
			last = max(last, s.From)
		}
	}
	for _, s := range c.Steps {
		last = max(last, s.At+s.Took)
	}
	for _, g := range c.Gaps {
		last = max(last, g.To)
	}
	return last
}

// letter returns the ith label in the sequence a … z, aa, ab ….
func letter(i int) string {
	const letters = "abcdefghijklmnopqrstuvwxyz"
	if i < len(letters) {
		return letters[i : i+1]
	}
	return letter(i/len(letters)-1) + letter(i%len(letters))
}

func (c course) at(m harness.Mark) (int64, bool) {
	at, ok := c.Moments[string(m)]
	return at, ok
}

// closeUp returns the time from the fault to the recovery. ok is true if that is short enough for a chart of its own.
func (c course) closeUp() (from, to int64, ok bool) {
	if c.struck < 0 {
		return 0, 0, false
	}
	to = max(c.struck, c.lastActivity())
	for _, m := range []harness.Mark{harness.TookEffect, harness.Detected, harness.ProcedureEnded, harness.Redundant} {
		if at, ok := c.at(m); ok {
			to = max(to, at)
		}
	}
	margin := max((to-c.struck)/20, 250)
	from = max(c.struck-margin, 0)
	to = min(to+margin, c.end)
	return from, to, float64(to-from) < 0.6*float64(c.end)
}
