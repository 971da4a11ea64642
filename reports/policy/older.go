package policy

import (
	"encoding/json"
	"slices"
)

// UnmarshalJSON reads a run of any release, from sweep.json or runs.jsonl. Older versions stored only the parts of the recovery
// time. If these do not show a recovery, RecoveryMS stays nil.
func (r *Run) UnmarshalJSON(text []byte) error {
	type run Run // without this method
	if err := json.Unmarshal(text, (*run)(r)); err != nil {
		return err
	}
	isHealthy := r.held() || r.Phases[Redundancy] > 0
	hasRecovered := r.Recovered > 0 && isHealthy && !slices.Contains(r.Failed, "procedure-completed")
	if ms := r.Phases[Outage] - r.Own; r.RecoveryMS == nil && hasRecovered && ms > 0 {
		r.RecoveryMS = &ms
	}
	return nil
}

// upgrade computes again the parts of a stored sweep that older versions lack, or computed differently. They stored no recovery
// times, every fitted line however badly it fitted, and alternatives without some figures. They also compared
// only the time until the first write with the RTO, and no application's outage. That target is replaced if its verdict was wrong, and the others stay.
func (r *Result) upgrade() {
	for i, s := range r.Summaries {
		r.Summaries[i].RecoveryTime = recoveryTimes(ofPoint(r.Runs, s.Point))
	}
	r.Applications = r.worstApplications()
	r.fit()
	r.Lines = r.lines()
	r.Alternatives = r.alternatives()
	for i, t := range r.Targets {
		if t.Target != TargetRTO {
			continue
		}
		if now := r.judgeRTO(t.Wanted); now.Verdict != t.Verdict {
			r.Targets[i] = now
		}
	}
}
