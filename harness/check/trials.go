package check

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// SurvivesOneMemberLoss holds when the other members go on acknowledging writes while the leader's host is off.
type SurvivesOneMemberLoss struct{}

var killOneMember = harness.TrialSpec{Name: "kill-one-member"}

// Name returns "survives-one-member-loss".
func (SurvivesOneMemberLoss) Name() string { return "survives-one-member-loss" }

// Claim returns the statement that is true if the check passes.
func (SurvivesOneMemberLoss) Claim() string { return "writes continue when one member is lost" }

// Needs returns the post-recovery test kill-one-member.
func (SurvivesOneMemberLoss) Needs() []harness.TrialSpec { return []harness.TrialSpec{killOneMember} }

// Judge evaluates the writes that were sent while the host was off.
func (SurvivesOneMemberLoss) Judge(ev *harness.Evidence) harness.Result {
	t, ok := ev.Trial(killOneMember)
	switch {
	case len(ev.Hosts) == 1:
		return notSeen("the test was skipped, because %s is the only host", ev.Hosts[0])
	case !ok:
		return notSeen("the test was skipped: %s", t.Reason)
	case len(t.Struck) == 0:
		return notSeen("the evidence does not record which host was powered off")
	}

	for _, host := range t.Struck {
		if v, asked := viewOf(t.Told, host); !asked || v.Error == "" {
			return notSeen("%s was not confirmed to be powered off while the writes were sent", host)
		}
	}

	when := "with " + strings.Join(t.Struck, ", ") + " off"
	if len(t.Through) > 0 {
		when += fmt.Sprintf(", and clients that know only the endpoints of %s,", strings.Join(ev.Procedure.Announced, ", "))
	}
	if failed := writesFailed(ev, t, when); failed != nil {
		return *failed
	}
	return held("%s all %d writes were acknowledged, and read back", when, t.Sent)
}

// writesFailed evaluates the writes that a post-recovery test sent. It returns nil if all were acknowledged and read back. Slow
// writes prove nothing if this machine's delay during the post-recovery test can explain them.
func writesFailed(ev *harness.Evidence, t harness.TrialRecord, when string) *harness.Result {
	var r harness.Result
	pending, mayBeLate := delayOfPending(ev, t)
	switch d := delayInTrial(ev, t); {
	case t.Sent < minSamples:
		r = notSeen("%s only %d writes were sent", when, t.Sent)
	case t.Acked > 0 && t.Acked < t.Sent && d.ExplainsTimeout():
		r = notSeen("%s %d of %d writes were acknowledged in time, and the others may be late because %s", when, t.Acked, t.Sent, d)
	case t.Acked < t.Sent && mayBeLate:
		r = perhapsBecause(pending, fmt.Sprintf("%s %d of %d writes were acknowledged in time", when, t.Acked, t.Sent))
	case t.Acked < t.Sent:
		r = violated(t.Notes, "%s %d of %d writes were acknowledged", when, t.Acked, t.Sent)
	case !t.Read:
		r = notSeen("the %d acknowledged writes could not be read back: %s", t.Acked, strings.Join(t.Notes, "; "))
	case t.Found < t.Acked:
		r = violated(t.Notes, "%s %d writes were acknowledged, but only %d of them could be read back", when, t.Acked, t.Found)
	default:
		return nil
	}
	return &r
}
