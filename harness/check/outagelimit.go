package check

import (
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// OutageWithinLimit holds when the total outage is no longer than the user's limit. A longer outage is inconclusive if delays
// from the load on this machine can explain the excess.
type OutageWithinLimit struct {
	none
	Limit time.Duration
	// WithoutOwnTime leaves out the part of the outage that is firedrill's overhead; see outage.Own. --rto sets it.
	WithoutOwnTime bool `json:",omitempty"`
}

// Name returns "outage-within-limit".
func (OutageWithinLimit) Name() string { return "outage-within-limit" }

// Claim returns the statement that is true if the check passes.
func (c OutageWithinLimit) Claim() string {
	return fmt.Sprintf("service was down for no more than %v", c.Limit)
}

// Judge compares the sum of the gaps with the limit.
func (c OutageWithinLimit) Judge(ev *harness.Evidence) harness.Result {
	if c.Limit <= 0 {
		return notSeen("no outage limit is set")
	}
	return judgeOutage(ev, func(probes outage.Service) harness.Result {
		var total, paused time.Duration
		for _, gap := range probes.Gaps {
			total += gap.Length()
			if ev.GameDay != nil {
				paused += ev.GameDay.Paused(gap.From, gap.To)
			}
		}
		total -= paused

		down := words.Seconds(total)
		if own := outage.Own(ev, probes.Gaps); c.WithoutOwnTime && own > 0 {
			total = max(0, total-own)
			down = fmt.Sprintf("%s, excluding %s of harness overhead", words.Seconds(total), words.Seconds(own))
		}
		if paused > 0 {
			down += ", not counting pauses of " + words.Seconds(paused)
		}
		detail := fmt.Sprintf("service was down for %s, and the limit is %v", down, c.Limit)
		if total <= c.Limit {
			return held("%s", detail)
		}
		if d, explains := c.delayInGaps(ev, probes.Gaps, total-c.Limit); explains {
			return perhapsBecause(d, detail)
		}
		return violated(nil, "%s", detail)
	})
}

// delayInGaps returns the delay that this machine's load caused during the gaps, and whether it can explain the excess over the
// limit. If a stall was long enough to cause an election, the time for that election counts as explained too.
func (c OutageWithinLimit) delayInGaps(ev *harness.Evidence, gaps []outage.Silence, excess time.Duration) (sum delay.Delay, explains bool) {
	var explained time.Duration
	for _, gap := range gaps {
		d := delay.External(ev.Machine, gap.From, gap.To)
		if d.Untimed != "" {
			return d, true
		}
		sum.Lost += d.Lost
		sum.Slowed += d.Slowed

		inGap := d.Lost + d.Slowed
		if d.ExplainsElection(ev.ElectionTimeout) {
			inGap += timeoutsPerElection * ev.ElectionTimeout
		}
		counted := gap.Length()
		if c.WithoutOwnTime {
			counted -= outage.Own(ev, []outage.Silence{gap})
		}
		explained += min(inGap, counted)
	}
	return sum, explained >= excess
}
