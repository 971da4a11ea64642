package outage

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Downtime is what a drill has measured of the time that a recovery time objective (RTO) limits.
type Downtime struct {
	Total    time.Duration // the sum of all gaps
	Overhead time.Duration // the harness overhead in Total; see Own
	Paused   time.Duration // the part of Total in which a game day was paused
	Delay    time.Duration // the most that other load on the machine and the recording of a runbook may have added

	IsIncomplete bool // the outage was not seen to end, so Total is a lower bound
	IsUnreliable bool // the drill's environment may have added any amount of time
}

// Counted returns the time that counts against an RTO.
func (d Downtime) Counted() time.Duration { return max(0, d.Total-d.Overhead-d.Paused) }

// Judge decides whether an RTO is met. Every command that gives a verdict on an RTO calls it.
func (d Downtime) Judge(rto time.Duration) harness.Verdict {
	switch excess := d.Counted() - rto; {
	case excess <= 0 && !d.IsIncomplete:
		return harness.Held
	case excess > d.Delay && !d.IsUnreliable:
		return harness.Violated
	}
	return harness.Inconclusive
}
