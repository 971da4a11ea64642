package check

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// NoSplitBrain fails if lost hosts that return with their old disks serve clients as a cluster of their own.
type NoSplitBrain struct{}

// Name returns "no-split-brain".
func (NoSplitBrain) Name() string { return "no-split-brain" }

// Claim returns the statement that is true if the check passes.
func (NoSplitBrain) Claim() string {
	return "lost hosts that are powered on again with their old disks do not serve clients as a second cluster"
}

// Needs returns the post-recovery test power-on-the-dead.
func (NoSplitBrain) Needs() []harness.TrialSpec { return []harness.TrialSpec{powerOnTheDead} }

// Judge looks for lost hosts that served. It returns Held only if each of them was seen to be refused.
func (NoSplitBrain) Judge(ev *harness.Evidence) harness.Result {
	t, ran := ev.Trial(powerOnTheDead)
	if ran && t.Return != nil && !haveRejoined(*t.Return) {
		if apart := describeSplitBrain(*t.Return); len(apart) > 0 {
			return violated(apart, "a majority of the old cluster serves clients at the old addresses: %s", strings.Join(apart, "; "))
		}
	}

	refusal := DeadStayOut{}.Judge(ev)
	if refusal.Verdict != harness.Held {
		return notSeen("%s", refusal.Detail)
	}
	return held("%s", refusal.Detail)
}
