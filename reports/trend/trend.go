package trend

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// Change is the result of the significance test for a row, or for the whole trend.
type Change string

// The changes. The change of a whole trend is the first in worst that any recovery has, or any row except the recovery time.
const (
	Unchanged Change = "unchanged" // no significant difference
	Faster    Change = "faster"
	Slower    Change = "slower"
	TooFew    Change = "too few runs" // too few to distinguish any difference from chance
	NotInBoth Change = "not in both"  // the first source or the last has no measurement of it

	// These values apply only to a Recovery, not to a Row.
	NoLonger  Change = "no longer recovers"  // all runs recovered in the first source, and none in the last
	LessOften Change = "recovers less often" // significantly
	MoreOften Change = "recovers more often"
)

// worst lists the values that Trend.Change can have, worst first.
var worst = []Change{NoLonger, LessOften, Slower, TooFew, Faster, MoreOften, Unchanged}

// Worse reports whether it is a change for the worse.
func (c Change) Worse() bool { return c == NoLonger || c == LessOften || c == Slower }

// Row is one phase of one subject.
type Row struct {
	Subject
	Phase   policy.Phase    `json:"phase"`
	Figures []policy.Spread `json:"figures_ms"` // one per source; Of is 0 if the source has no data
	Change  Change          `json:"change"`     // from the first source to the last
	// Ratio is the median of the last over that of the first; 0 where one is missing.
	Ratio float64 `json:"ratio,omitempty"`
	// P is the p-value, and Adjusted is P corrected for the number of rows. Both are 1 if there were too few runs to detect any
	// difference.
	P        float64 `json:"p"`
	Adjusted float64 `json:"p_adjusted"`

	least float64 // the smallest p-value possible with this many runs
}

// SchemaVersion is the value of Trend.Schema. It is raised when a reader of the old
// form would misread the new one.
const SchemaVersion = 1

// DocumentKind is the value of Trend.Kind.
const DocumentKind = "trend"

// Trend is several sources side by side.
type Trend struct {
	Schema     int        `json:"schema"`
	Kind       string     `json:"kind"` // DocumentKind, so that documents can be told apart
	Sources    []Source   `json:"sources"`
	Recoveries []Recovery `json:"recoveries"` // one for each subject that any source has counted runs of
	Rows       []Row      `json:"rows"`
	Change     Change     `json:"change"`
	// Differences are the conditions that differ between the first and the last source, a
	// sentence each. The test does not consider them.
	Differences []string `json:"differences,omitempty"`
}

// Compare tabulates the sources in the given order, and tests the last against the first.
func Compare(sources []Source) Trend {
	t := Trend{Schema: SchemaVersion, Kind: DocumentKind, Sources: sources, Recoveries: []Recovery{}, Rows: []Row{}}
	sources = matched(sources)
	subjects := map[Subject]bool{}
	for _, s := range sources {
		for subject := range s.figures {
			subjects[subject] = true
		}
	}
	for _, subject := range slices.SortedFunc(maps.Keys(subjects), Subject.compare) {
		if recovery, ok := recoveryOf(sources, subject); ok {
			t.Recoveries = append(t.Recoveries, recovery)
		}
		for _, phase := range subject.Kind.phases() {
			if row, ok := rowOf(sources, subject, phase); ok {
				t.Rows = append(t.Rows, row)
			}
		}
	}
	t.judge()
	if len(sources) > 1 {
		t.Differences = differences(sources[0], sources[len(sources)-1])
	}
	return t
}

func rowOf(sources []Source, subject Subject, phase policy.Phase) (r Row, seen bool) {
	r = Row{Subject: subject, Phase: phase, Figures: []policy.Spread{}, Change: TooFew, P: 1, Adjusted: 1, least: 1}
	for _, s := range sources {
		figures := s.figures[subject][phase]
		whole := lists.Map(figures, func(ms float64) int64 { return int64(ms) })
		r.Figures = append(r.Figures, policy.SpreadOf(whole))
		seen = seen || len(figures) > 0
	}
	if !seen || len(sources) < 2 || r.Figures[0].Of == 0 || r.Figures[len(sources)-1].Of == 0 {
		r.Change = NotInBoth
		return r, seen
	}
	c := statistics.Compare(sources[0].figures[subject][phase], sources[len(sources)-1].figures[subject][phase])
	r.Ratio = c.Ratio
	r.least = c.Least
	if c.Least < statistics.Alpha {
		r.P = c.P
	}
	return r, seen
}

// testResult is one result of a test, before it is adjusted for the number of results.
type testResult struct {
	p     float64
	worse bool // the direction of the difference, significant or not
	take  func(adjusted float64, of int)
}

// decides reports whether a row counts for the change of the whole trend. The recovery time mostly repeats the outage, so counting
// it would weaken the test of every other phase.
func (r Row) decides() bool { return r.Phase != recoveryTime }

// rows returns the results for the times of the selected rows.
func (t *Trend) rows(selected func(Row) bool) (looks []testResult) {
	for i := range t.Rows {
		if r := &t.Rows[i]; selected(*r) && r.Change != NotInBoth && r.least < statistics.Alpha {
			looks = append(looks, testResult{p: r.P, worse: r.Ratio > 1, take: func(adjusted float64, of int) {
				r.Adjusted = adjusted
				r.Change = r.classify(adjusted, of)
			}})
		}
	}
	return looks
}

// recoveries returns the results for how many runs recovered.
func (t *Trend) recoveries() (looks []testResult) {
	for i := range t.Recoveries {
		if r := &t.Recoveries[i]; r.Change != NotInBoth && r.least < statistics.Alpha {
			looks = append(looks, testResult{p: r.P, worse: r.more() > 0, take: func(adjusted float64, _ int) {
				r.Adjusted = adjusted
				r.Change = r.classify(adjusted)
			}})
		}
	}
	return looks
}

// judge sets the change of each row, of each recovery and of the whole. One slower row makes
// the whole slower, so P is adjusted for the number of rows. Recoveries are adjusted apart.
func (t *Trend) judge() {
	adjust(t.rows(func(Row) bool { return true })) // final only for the rows that do not decide
	adjust(t.rows(Row.decides))
	adjust(t.recoveries())
	t.discountSurvivorTimes()
	t.Change = TooFew
	for _, c := range worst {
		// An unchanged failure rate says nothing about restore times.
		recovers := c != Unchanged && slices.ContainsFunc(t.Recoveries, func(r Recovery) bool { return r.Change == c })
		if recovers || slices.ContainsFunc(t.Rows, func(r Row) bool { return r.decides() && r.Change == c }) {
			t.Change = c
			return
		}
	}
}

// adjust adjusts each P for the number of results. Worse and better results are adjusted
// apart, so that many faster rows do not make another one look slower.
func adjust(looks []testResult) {
	for _, worse := range []bool{true, false} {
		p := make([]float64, len(looks))
		for i, l := range looks {
			p[i] = 1
			if l.worse == worse {
				p[i] = l.p
			}
		}
		for i, adjusted := range statistics.Adjust(p) {
			if looks[i].worse == worse {
				looks[i].take(adjusted, len(looks))
			}
		}
	}
}

// classify returns the Change, given the p-value adjusted over a number of rows. If even the smallest possible p-value would be
// insignificant after adjustment, a difference is reported as TooFew.
func (r Row) classify(adjusted float64, of int) Change {
	switch {
	case adjusted >= statistics.Alpha && r.P < statistics.Alpha && r.least*float64(of) >= statistics.Alpha:
		return TooFew
	case adjusted >= statistics.Alpha || r.Ratio == 1:
		return Unchanged
	case r.Ratio > 1:
		return Slower
	}
	return Faster
}

// Encode writes the trend as indented JSON.
func (t Trend) Encode(w io.Writer) error {
	e := reports.NewEncoder(w)
	e.SetIndent("", "  ")
	if err := e.Encode(t); err != nil {
		return fmt.Errorf("write the trend: %w", err)
	}
	return nil
}
