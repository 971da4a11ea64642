package policy

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// ApplicationSummary has the figures of a declared application in the runs of one configuration.
type ApplicationSummary struct {
	Name        string `json:"name"`
	LostRecords Spread `json:"lost_records,omitzero"` // of all runs that compared them
	Outage      Spread `json:"outage_ms"`             // of the counted runs
	AtLeast     bool   `json:"at_least,omitempty"`    // one of the outages is only a lower bound
}

func downtimeOf(a reports.ApplicationFigures, isUnreliable bool) outage.Downtime {
	return outage.Downtime{
		Application: a.Name, Total: duration(a.Outage), Unseen: duration(a.Unseen), Delay: duration(a.Delay),
		IsIncomplete: a.Open || (a.AtLeast && a.Unseen == 0), IsUnreliable: isUnreliable,
	}
}

// worstApplications takes the data of all runs, because a busy machine loses no records. It takes the outage of an excluded run
// only if none counts.
func (r Result) worstApplications() []reports.ApplicationFigures {
	hasCounted := slices.ContainsFunc(r.Runs, func(run Run) bool { return run.Counts() && len(run.Applications) > 0 })
	var all []reports.ApplicationFigures
	for _, run := range r.Runs {
		for _, a := range run.Applications {
			if hasCounted && !run.Counts() {
				a = reports.ApplicationFigures{Name: a.Name, Records: a.Records, Changed: a.Changed}
			}
			all = append(all, a)
		}
	}
	return reports.WorstFigures(all)
}

func summariseApplications(runs []Run) (summaries []ApplicationSummary) {
	for _, worst := range (Result{Runs: runs}).worstApplications() {
		s := ApplicationSummary{Name: worst.Name, AtLeast: worst.AtLeast}
		var outages, lost []int64
		for _, run := range runs {
			a := lists.Find(run.Applications, func(a reports.ApplicationFigures) bool { return a.Name == s.Name })
			if a != nil && run.Counts() {
				outages = append(outages, a.Outage)
			}
			if a != nil && a.Records != nil && a.Records.Unknown == "" {
				lost = append(lost, a.Records.Lost)
			}
		}
		s.Outage = SpreadOf(outages)
		s.LostRecords = SpreadOf(lost)
		summaries = append(summaries, s)
	}
	return summaries
}

// judgeRecords fails if any run lost records that it had to keep, whatever the verdict of its drill. ok is false if no
// application has records.
func (r Result) judgeRecords() (v Verdict, ok bool) {
	runsWith := func(match func(reports.ApplicationFigures) bool) []Run {
		return lists.Filter(r.Runs, func(run Run) bool { return slices.ContainsFunc(run.Applications, match) })
	}
	compared := runsWith(func(a reports.ApplicationFigures) bool { return a.Records != nil })
	unknown := runsWith(func(a reports.ApplicationFigures) bool { return a.Records != nil && a.Records.Unknown != "" })
	lost := runsWith(func(a reports.ApplicationFigures) bool { return a.ExcessLoss() > 0 })

	v = Verdict{Target: TargetRecords}
	switch {
	case len(lost) > 0:
		v.Verdict = harness.Violated
		v.Detail = fmt.Sprintf("an application lost records in %s, starting with run %d of %s", words.Count(len(lost), "run"), lost[0].Number, lost[0].Title())
	case len(unknown) > 0:
		v.Detail = "the records could not be compared in " + words.Count(len(unknown), "run")
	default:
		v.Verdict = harness.Held
		v.Detail = "the applications kept every record that they had to in " + words.Count(len(compared), "run")
	}
	return v, len(compared) > 0
}
