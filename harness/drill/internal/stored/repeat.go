package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// DelayExplainsSchedule reports whether a delay of this machine can explain why the drill of a schedule has no verdict. Only
// then does a second drill that holds make up for it.
func DelayExplainsSchedule(ev *harness.Evidence) bool {
	if ev.Machine.GaveUp != "" {
		return true
	}
	if ev.Schedule != nil && ev.Schedule.Unfinished != "" {
		// An event that failed may have ended the schedule, or left a member that did so.
		return slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool {
			return failed(s) && s.Took >= minTimeout && delay.Between(ev.Machine, s.At, s.At+s.Took).ExplainsDeadline()
		})
	}

	end := ev.Marks[harness.Collected]
	for _, t := range ev.Trials {
		end = max(end, t.Begun+t.Took)
	}
	d := delay.Between(ev.Machine, ev.Marks[harness.TrafficBegan], end)
	return d.MayHaveStalled() || d.ExplainsDeadline()
}
