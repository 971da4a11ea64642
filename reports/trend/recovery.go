package trend

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// Recovery is how many runs of a subject recovered at all. Its rows hold only the times of
// runs that did. If more runs fail than before, these times are no good news.
type Recovery struct {
	Subject
	Counted     []int  `json:"counted"`     // of each source, in their order
	Unrecovered []int  `json:"unrecovered"` // of these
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
	r.Change = r.says(1)
	return r, seen
}

// ends are what did not recover in the first source and in the last.
func (r Recovery) ends() (first, last statistics.Share) {
	n := len(r.Counted)
	return statistics.Share{Have: r.Unrecovered[0], Of: r.Counted[0]}, statistics.Share{Have: r.Unrecovered[n-1], Of: r.Counted[n-1]}
}

// more compares the part that did not recover in the last source with that in the first.
func (r Recovery) more() int {
	first, last := r.ends()
	return cmp.Compare(last.Have*first.Of, first.Have*last.Of)
}

// failsMore reports whether a greater part of the last source's runs did not recover than
// of the first one's, even if by chance.
func (r Recovery) failsMore() bool { return r.Change != NotInBoth && r.more() > 0 }

// says is the change by an adjusted P. If no run recovers any more, that needs no test. If
// fewer recover, even by chance, the result is never Unchanged.
func (r Recovery) says(adjusted float64) Change {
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

// shadow takes back that times are unchanged or faster if fewer runs recovered.
func (t *Trend) shadow() {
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

// sweptUnrecovered reports whether a run of a sweep, whose strikes take service away and
// whose procedures replace history, never brought it back or had lost it again at the
// end.
func sweptUnrecovered(run policy.Run) bool {
	_, acked := run.Phases[policy.Ack]
	_, ended := run.Phases[policy.Outage]
	return run.Verdict == harness.Violated && (run.Unrecovered > 0 || !ended || (!acked && run.Recovered == 0))
}

// drillUnrecovered reports the same of any drill. If a procedure refused as it should,
// nothing had to recover. If no client lost service, or service came back without the
// procedure, it counts whether every member was healthy again.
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

// restoring are the promises of a rehearsal that are broken where the file was not
// restored. That it is too old, or holds too little, is another matter.
var restoring = []string{"snapshot-whole", "format-known", "restored-everywhere", "members-serve", "members-agree", "hashes-equal", "takes-writes", "within-rto"}

// rehearsalUnrecovered reports whether a file was seen not to be restored. A rehearsal that
// could not see it does not count.
func rehearsalUnrecovered(r reports.Rehearsal) bool {
	return r.Phases.Recovered == 0 && slices.ContainsFunc(r.Findings, func(f harness.Finding) bool {
		return f.Verdict == harness.Violated && slices.Contains(restoring, f.Check)
	})
}
