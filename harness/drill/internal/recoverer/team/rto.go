package team

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// rtoOf returns the longest outage that the required checks allow, or 0 if they set no limit.
func rtoOf(promises []harness.Check) time.Duration {
	for _, promise := range promises {
		if c, ok := promise.(check.OutageWithinLimit); ok {
			return c.Limit
		}
	}
	return 0
}

// outageUntil returns the time without service from the fault until a moment, or until the game day ended. Like
// check.OutageWithinLimit, it excludes pauses. e.mu must be held.
func (e *state) outageUntil(at time.Duration) time.Duration {
	if e.isOverLocked() {
		at = min(at, e.endedAt)
	}
	from := max(e.service.Since, e.struck)
	if e.struck == 0 || e.service.Serving || at <= from {
		return e.earlierOutage
	}
	return e.earlierOutage + at - from - e.kept.Paused(from, at)
}
