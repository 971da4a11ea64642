package sections

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
)

// SecondTime is the title suffix of the second drill of --twice, which reuses the hosts of the first.
const SecondTime = identity.SecondTime

// timeOf returns SecondTime for the second of two drills, and "" for any other.
func timeOf(r reports.Report) string {
	if r.Occurrence == harness.SecondTime {
		return SecondTime
	}
	return ""
}

// LacksSecondTime reports whether the second drill of --twice was skipped because this drill did not pass.
func (o Outcome) LacksSecondTime() bool {
	return o.Report.Occurrence == harness.FirstTime && (o.Err != nil || o.Report.Verdict != harness.Held)
}

// withOccurrence adds to a headline which of two drills it is about.
func withOccurrence(headline string, r reports.Report) string {
	switch {
	case r.Occurrence == harness.SecondTime:
		return "This is the second disaster, on the hosts from the first recovery. " + headline
	case Outcome{Report: r}.LacksSecondTime():
		return headline + " The second disaster was therefore skipped."
	}
	return headline
}
