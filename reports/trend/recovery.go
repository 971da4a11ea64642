package trend

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// Recovery counts how many runs of a subject recovered. The subject's Rows contain only the times of successful runs, so good
// times are misleading if more runs fail than before.
type Recovery struct {
	Subject
	Counted     []int  `json:"counted"`     // counted runs per source
	Unrecovered []int  `json:"unrecovered"` // counted runs that did not recover, per source
	Change      Change `json:"change"`      // from the first source to the last
	// P and Adjusted are as a row's, by Fisher's exact test. They are 1 if there are too few
	// runs for any difference.
	P        float64 `json:"p"`
	Adjusted float64 `json:"p_adjusted"`

	least float64
}

// outcome is how many runs of a subject count, and how many of these did not recover.
type outcome struct{ counted, unrecovered int }

func recoveryOf(sources []Source, subject Subject) (r Recovery, seen bool) {
	r = Recovery{Subject: subject, Counted: []int{}, Unrecovered: []int{}, Change: NotInBoth, P: 1, Adjusted: 1, least: 1}
	for _, s := range sources {
		of := s.outcomes[subject]
		r.Counted = append(r.Counted, of.counted)
		r.Unrecovered = append(r.Unrecovered, of.unrecovered)
		seen = seen || of.counted > 0
	}
	first, last := r.ends()
	if len(sources) < 2 || first.Of == 0 || last.Of == 0 {
		return r, seen
	}
	var p float64
	p, r.least = statistics.CompareShares(first, last)
	if r.least < statistics.Alpha {
		r.P = p
	}
	r.Change = r.classify(1)
	return r, seen
}

// ends returns the proportion of unrecovered runs in the first and the last source.
func (r Recovery) ends() (first, last statistics.Share) {
	n := len(r.Counted)
	return statistics.Share{Have: r.Unrecovered[0], Of: r.Counted[0]}, statistics.Share{Have: r.Unrecovered[n-1], Of: r.Counted[n-1]}
}

// more returns +1, 0 or -1 if the last source's failure rate is above, equal to or below the first source's.
func (r Recovery) more() int {
	first, last := r.ends()
	return cmp.Compare(last.Have*first.Of, first.Have*last.Of)
}

// failsMore reports whether the failure rate rose, even insignificantly.
func (r Recovery) failsMore() bool { return r.Change != NotInBoth && r.more() > 0 }

// classify returns the Change, given the adjusted p-value. Going from no failures to only failures needs no test. If the failure
// rate rose at all, the result is never Unchanged.
func (r Recovery) classify(adjusted float64) Change {
	first, last := r.ends()
	switch more := r.more(); {
	case more > 0 && first.Have == 0 && last.Have == last.Of:
		return NoLonger
	case more > 0 && adjusted < statistics.Alpha:
		return LessOften
	case more > 0:
		return TooFew
	case more < 0 && adjusted < statistics.Alpha:
		return MoreOften
	}
	return Unchanged
}

// discountSurvivorTimes changes Unchanged and Faster rows to TooFew if their subject's failure rate rose.
func (t *Trend) discountSurvivorTimes() {
	for _, r := range t.Recoveries {
		if !r.failsMore() {
			continue
		}
		for i := range t.Rows {
			if row := &t.Rows[i]; row.Subject == r.Subject && (row.Change == Unchanged || row.Change == Faster) {
				row.Change = TooFew
			}
		}
	}
}

// sweptUnrecovered reports whether a sweep's run never restored service, or had lost it again at the end. In a sweep, the fault
// always interrupts service and the procedure always replaces history.
func sweptUnrecovered(run policy.Run) bool {
	_, acked := run.Phases[policy.Ack]
	_, ended := run.Phases[policy.Outage]
	return run.Verdict == harness.Violated && (run.Unrecovered > 0 || !ended || (!acked && run.Recovered == 0))
}

// drillUnrecovered reports whether a drill failed to recover. A procedure that correctly refused to run is not a failure. If no
// client lost service, or service returned without the procedure, the result depends on whether all members became healthy.
func drillUnrecovered(r reports.Report) bool {
	_, replaced := r.Moments[string(harness.HistoryReplaced)]
	switch {
	case r.Verdict != harness.Violated:
		return false
	case r.OutageOpen:
		return true
	case r.Phases.Recovered > 0:
		return false
	case replaced && r.OutageUnmeasured == "":
		return true
	}
	return r.Procedure.Outcome != completed && r.Phases.Redundancy == 0
}

// completed is the outcome of a procedure that went to its end, as a report has it.
const completed = "completed"

// restoring lists the rehearsal checks that fail if the file cannot be restored. Checks of its age or content are not included.
var restoring = []string{"snapshot-whole", "format-known", "restored-everywhere", "members-serve", "members-agree", "hashes-equal", "takes-writes", "within-rto"}

// rehearsalUnrecovered reports whether a rehearsal's restore definitely failed. An inconclusive rehearsal does not count.
func rehearsalUnrecovered(r reports.Rehearsal) bool {
	return r.Phases.Recovered == 0 && slices.ContainsFunc(r.Findings, func(f harness.Finding) bool {
		return f.Verdict == harness.Violated && slices.Contains(restoring, f.Check)
	})
}
