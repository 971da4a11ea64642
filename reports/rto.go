package reports

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
)

const outageCheck = "outage-within-limit"

// rtoOf returns the limit of check.OutageWithinLimit in milliseconds, or 0 if the drill does not have that check.
func rtoOf(ev *harness.Evidence) int64 {
	for _, stored := range ev.Checks {
		var params struct{ Limit time.Duration }
		if stored.Name == outageCheck && json.Unmarshal(stored.Params, &params) == nil {
			return wholeMS(params.Limit)
		}
	}
	return 0
}

// Downtime returns what the drill has measured for a verdict on an RTO.
func (r Report) Downtime() outage.Downtime {
	d := outage.Downtime{
		Total:        time.Duration(r.Phases.Outage) * time.Millisecond,
		Overhead:     time.Duration(r.Phases.OutageOwn) * time.Millisecond,
		IsIncomplete: r.OutageOpen || r.OutageUnmeasured != "",
		IsUnreliable: r.isExcused(),
	}
	for _, gap := range r.Gaps {
		d.Paused += time.Duration(r.paused(gap.From, gap.To)) * time.Millisecond
	}
	if r.Delay != nil {
		d.Delay = time.Duration(*r.Delay) * time.Millisecond
	} else if len(r.Unfit) > 0 {
		d.IsUnreliable = true
	}
	return d
}

// isExcused reports whether the drill's environment may have hindered the recovery, so that no failure is the recovery's fault.
func (r Report) isExcused() bool {
	return slices.ContainsFunc(r.Findings, func(f harness.Finding) bool {
		return f.Check == "procedure-completed" && f.Verdict == harness.Inconclusive
	})
}
