package check

import (
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// OutageWithinLimit holds when the gaps in service are together no longer than the user's limit. A longer outage proves
// nothing if this machine was too busy for figures.
type OutageWithinLimit struct {
	none
	Limit time.Duration
	// WithoutOwnTime leaves out firedrill's own part of the outage; see outage.Own. --max-outage sets it.
	WithoutOwnTime bool `json:",omitempty"`
}

// Name is outage-within-limit.
func (OutageWithinLimit) Name() string { return "outage-within-limit" }

// Claim returns the statement that Held affirms.
func (c OutageWithinLimit) Claim() string {
	return fmt.Sprintf("service was down for no more than %v", c.Limit)
}

// Judge compares the sum of the gaps with the limit.
func (c OutageWithinLimit) Judge(ev *harness.Evidence) harness.Result {
	if c.Limit <= 0 {
		return notSeen("there is no limit to compare the outage with")
	}
	return judgeOutage(ev, func(probes outage.Service) harness.Result {
		var total time.Duration
		for _, gap := range probes.Gaps {
			total += gap.Length()
		}
		down := words.Seconds(total)
		if own := outage.Own(ev, probes.Gaps); c.WithoutOwnTime && own > 0 {
			total -= own
			down = fmt.Sprintf("%s without firedrill's own %s", words.Seconds(total), words.Seconds(own))
		}
		said := fmt.Sprintf("service was down for %s, and the limit is %v", down, c.Limit)
		switch {
		case total <= c.Limit:
			return held("%s", said)
		case ev.Machine.Unfit != "":
			return notSeen("%s, but this machine was busy: %s", said, ev.Machine.Unfit)
		}
		return violated(nil, "%s", said)
	})
}
