package batch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// Assumptions collects what the passed drills of a plan assumed, so that the common part is printed once, at the end.
//
// Which assumptions are common is known only after the last drill. So it collects those that the first passed drill has. No
// other assumption can be common, and each drill prints those itself. The zero value is ready to use.
type Assumptions struct {
	mu        sync.Mutex
	drills    []render.Outcome // those that passed
	ofFirst   []string         // the result of withoutNumbers for each assumption of the first drill
	collected []*assumption
}

// assumption is an assumption of one or more drills. Its texts differ only in their numbers.
type assumption struct {
	texts  []string
	drills []int // indexes of Assumptions.drills
}

// collect takes assumptions from a passed drill, and returns a copy of its report with the remaining ones. It takes all of a
// safe stop, whose result has only one line. If a is nil, it takes none.
func (a *Assumptions) collect(r reports.Report) reports.Report {
	if a == nil {
		return r
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	drill := len(a.drills)
	a.drills = append(a.drills, render.Outcome{Scenario: r.Scenario, Seed: r.Seed, Report: r})

	var remaining []string
	for _, text := range r.Assumed {
		shown := harness.Printable(r.WithHostNames(text))
		if drill == 0 {
			a.ofFirst = append(a.ofFirst, withoutNumbers(shown))
		}
		if stoppedSafely(r) || slices.Contains(a.ofFirst, withoutNumbers(shown)) {
			a.add(shown, drill)
		} else {
			remaining = append(remaining, text)
		}
	}
	if len(r.Assumed) > 0 {
		r.VersionMismatch = nil // it is one of the assumptions, and would otherwise be shown as a warning
	}
	r.Assumed = remaining
	return r
}

func (a *Assumptions) add(text string, drill int) {
	at := slices.IndexFunc(a.collected, func(known *assumption) bool {
		return withoutNumbers(known.texts[0]) == withoutNumbers(text) && !slices.Contains(known.drills, drill)
	})
	if at < 0 {
		at = len(a.collected)
		a.collected = append(a.collected, &assumption{})
	}
	known := a.collected[at]
	known.texts = append(known.texts, text)
	known.drills = append(known.drills, drill)
}

// List returns the collected assumptions after an empty line, or "" if there are none. Each appears once, below a heading that
// names its drills. The most common ones come first.
func (a *Assumptions) List() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.collected) == 0 {
		return ""
	}
	sorted := slices.SortedStableFunc(slices.Values(a.collected), func(x, y *assumption) int {
		return cmp.Or(cmp.Compare(len(y.drills), len(x.drills)), slices.Compare(x.drills, y.drills))
	})

	var b strings.Builder
	b.WriteString("\n")
	for i, one := range sorted {
		if i == 0 || !slices.Equal(one.drills, sorted[i-1].drills) {
			fmt.Fprintf(&b, "assumed in %s\n", a.describe(one.drills))
		}
		fmt.Fprintf(&b, "  - %s\n", withRanges(one.texts))
	}
	return b.String()
}

// describe names some of the drills, or the others if those are fewer.
func (a *Assumptions) describe(drills []int) string {
	var with, without []string
	for i, title := range a.titles() {
		if slices.Contains(drills, i) {
			with = append(with, title)
		} else {
			without = append(without, title)
		}
	}
	switch {
	case len(with) <= len(without)+1:
		return strings.Join(with, "; ")
	case len(without) == 0:
		return "every drill that passed"
	}
	return "every drill that passed, except " + strings.Join(without, "; ")
}

// titles returns the title of each drill. It includes the seed if the drill was repeated.
func (a *Assumptions) titles() (titles []string) {
	runs := map[string]int{}
	for _, o := range a.drills {
		title := harness.Printable(o.Title())
		titles = append(titles, title)
		runs[title]++
	}
	for i, o := range a.drills {
		if runs[titles[i]] > 1 {
			titles[i] += fmt.Sprint(", seed ", o.Seed)
		}
	}
	return titles
}
