package sections

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// failureRoom keeps each fact of a failure to about three lines.
var failureRoom = Room{Letters: 240, Down: 1, Changes: 1}

// failure is one reason for which drills did not pass.
type failure struct {
	verdict  string
	reason   []Fact
	titles   []string
	evidence string // of the first of these drills
}

// failuresOf returns the reason of each drill that did not pass. Drills with the same reason share an entry. The violated
// drills come last, because people read a log from its end.
func failuresOf(drills []Outcome) (s Section) {
	titles := Titles(drills)

	var failures []failure
	for _, verdict := range []string{Missing, harness.Inconclusive.Word(), Broke, harness.Violated.Word()} {
		for i, o := range drills {
			if o.verdict() != verdict {
				continue
			}
			reason := reasonFacts(o)
			same := lists.Find(failures, func(f failure) bool { return f.verdict == verdict && slices.Equal(f.reason, reason) })
			if same == nil {
				failures = append(failures, failure{verdict, reason, []string{titles[i]}, o.Report.Directory})
			} else if !slices.Contains(same.titles, titles[i]) {
				same.titles = append(same.titles, titles[i])
			}
		}
	}

	for _, f := range failures {
		entry := Section{Title: f.verdict, Tag: strings.Join(f.titles, "; "), Facts: f.reason}
		if f.evidence != "" {
			entry.Verbatim = []Fact{{"evidence", f.evidence}}
		}
		s.Sections = append(s.Sections, entry)
	}
	return s
}

// reasonFacts returns the cause of a drill's verdict. If no cause is known, it returns the observations.
func reasonFacts(o Outcome) []Fact {
	if o.Err != nil {
		return []Fact{{"error", words.FirstLine(o.Err.Error())}}
	}
	r := withUserNames(o.Report)
	header := drillHeader(r).Shortened(failureRoom)

	var s Section
	add := func(o Observation) { s.addFact(o.Name, strings.TrimSpace(o.Head()+"\n"+o.Result)) }
	if c := header.Cause; c != nil {
		s.addFact("cause", header.Sentence)
		add(c.Line)
		if first := lists.Find(header.Observations, func(o Observation) bool { return o.Name == nameFirst }); first != nil {
			add(*first)
		}
		s.addFact("to do", c.Remedy)
	} else {
		s.addFact("application", ApplicationsLine(lists.Filter(r.ApplicationFigures(), reports.ApplicationFigures.IsHarmed)))
		s.addFact("because", words.Clip(cmp.Or(r.Diagnosis, header.Because), maxScreenSentence))
	}
	for _, o := range header.Observations {
		if header.Cause == nil || o.Name == nameLastError {
			add(o)
		}
	}
	s.addFact("hazards", presentHazards(r))
	return s.Facts
}
