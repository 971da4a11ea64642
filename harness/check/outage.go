package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// NoOutageBeyondElection holds when clients never waited for longer than it takes to elect a leader. While there is a quorum,
// losing a member, even the leader, must not cause a longer wait. Each gap between acknowledged probes, from the fault until
// the drill had settled, is compared with four election timeouts:
//
//	two until the lost leader is missed: raft draws each member's timeout anew
//	between one election timeout and two
//	+ two more, because a vote that is split, or that is refused by a member
//	  which heard from the leader a little later, is repeated after another draw
//
// On a healthy machine, an election takes one or two timeouts.
//
// A longer gap proves nothing if hardly any probe was sent, or if this machine can explain it: the time that the machine lost
// during the gap does not count, and a stall there may have caused one more election. A gap within the bound passes however
// busy the machine was.
type NoOutageBeyondElection struct{ none }

// timeoutsPerElection is how many election timeouts an election may take.
const timeoutsPerElection = 4

// Name returns "no-outage-beyond-election".
func (NoOutageBeyondElection) Name() string { return "no-outage-beyond-election" }

// Claim returns the statement that is true if the check passes.
func (NoOutageBeyondElection) Claim() string {
	return fmt.Sprintf("after the fault, writes never paused for longer than a leader election may take (%d election timeouts)", timeoutsPerElection)
}

// Judge compares the longest gap with the bound.
func (NoOutageBeyondElection) Judge(ev *harness.Evidence) harness.Result {
	if ev.ElectionTimeout <= 0 {
		return notSeen("the members' election timeout is unknown")
	}
	return judgeOutage(ev, func(probes outage.Service) harness.Result {
		if result := judgeLongGaps(ev, probes); result != nil {
			return *result
		}
		if len(probes.Gaps) == 0 {
			return held("writes never paused for more than %v (%d probe writes acknowledged)", harness.GapThreshold, probes.Since)
		}
		return held("%d pauses in writes of more than %v; the longest lasted %s",
			len(probes.Gaps), harness.GapThreshold, words.Seconds(longestGap(probes.Gaps).Length()))
	})
}

// judgeOutage calls judge with the probes. The result is Held only if the outage was watched from its start to its end.
func judgeOutage(ev *harness.Evidence, judge func(outage.Service) harness.Result) harness.Result {
	_, ended := ev.At(harness.ProcedureEnded)
	if _, over := ev.At(harness.TrafficEnded); !ended || !over {
		return notSeen("client traffic was not monitored through the end of the procedure")
	}

	seen, err := outage.Of(ev)
	switch {
	case err != nil:
		return notSeen("the operation log cannot be read: %v", err)
	case seen.Unwatched:
		return notSeen("no client traffic was recorded after a fault")
	case seen.Unserved:
		return notSeen("no client request succeeded before the fault, so the outage cannot be measured")
	case seen.Probes.Acks == 0:
		return notSeen("no probe write was ever acknowledged, so the outage cannot be measured")
	}

	result := judge(seen.Probes)
	if result.Verdict != harness.Held {
		return result
	}

	_, settled := ev.At(harness.Settled)
	switch {
	case seen.Probes.Open:
		return notSeen("the outage was still ongoing at the end of the drill")
	case !settled:
		return notSeen("writes never ran for 2 s without interruption after the procedure, so the end of the outage is unknown")
	case seen.Probes.Since < minSamples:
		return notSeen("only %d probe writes were acknowledged after the fault, but %d are required", seen.Probes.Since, minSamples)
	}
	return result
}

// judgeLongGaps returns the result if a gap is longer than the bound, else nil. It evaluates the longest gap that this machine
// cannot explain.
func judgeLongGaps(ev *harness.Evidence, probes outage.Service) *harness.Result {
	bound := timeoutsPerElection * ev.ElectionTimeout
	describe := func(gap outage.Silence) string {
		return fmt.Sprintf("no probe write was acknowledged for %s, but a leader election takes at most %s", words.Seconds(gap.Length()), words.Seconds(bound))
	}
	worst := longestGap(probes.Gaps)
	if worst.Length() <= bound {
		return nil
	}

	unexplained := slices.DeleteFunc(slices.Clone(probes.Gaps), func(gap outage.Silence) bool {
		return gap.Length() <= bound || delayExplainsGap(ev, gap, bound)
	})
	if len(unexplained) == 0 {
		return new(perhapsBecause(delay.Between(ev.Machine, worst.From, worst.To), describe(worst)))
	}

	worst = longestGap(unexplained)
	switch sent, err := probesSentIn(ev, worst); {
	case err != nil:
		return new(notSeen("the operation log cannot be read: %v", err))
	case sent < minSamples:
		return new(notSeen("%s, but only %d were sent in that time", describe(worst), sent))
	}
	return new(violated(describeGaps(unexplained), "%s", describe(worst)))
}

// delayExplainsGap reports whether this machine may have made a gap longer than one election. The delay must lie within the
// gap, because this machine sends the probes too.
func delayExplainsGap(ev *harness.Evidence, gap outage.Silence, election time.Duration) bool {
	d := delay.Between(ev.Machine, gap.From, gap.To)
	if d.Untimed != "" { // the times of the stalls are unknown, so assume that they were spread evenly
		share := ev.Machine.StallTotal.Seconds() / ev.Marks[harness.TrafficEnded].Seconds()
		late := time.Duration(min(share, 1) * float64(gap.Length()))
		return d.ExplainsElection(ev.ElectionTimeout) || gap.Length() <= 2*election+late
	}

	explained := election + d.Lost
	if d.Stalled { // even a short stall can split a vote
		explained += election
	}
	return gap.Length() <= explained
}

// describeGaps returns a line for each gap.
func describeGaps(gaps []outage.Silence) (list []string) {
	for _, g := range gaps {
		text := fmt.Sprintf("from %s to %s: %s without an acknowledged probe write", words.Seconds(g.From), words.Seconds(g.To), words.Seconds(g.Length()))
		if g.Open {
			text += ", and none was acknowledged later"
		}
		list = append(list, text)
	}
	return list
}

func longestGap(gaps []outage.Silence) (worst outage.Silence) {
	if len(gaps) == 0 {
		return outage.Silence{}
	}
	return slices.MaxFunc(gaps, func(a, b outage.Silence) int { return int(a.Length() - b.Length()) })
}

// probesSentIn counts the probes that were sent while none was acknowledged.
func probesSentIn(ev *harness.Evidence, g outage.Silence) (n int, err error) {
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return 0, err
		}
		if o.Kind == harness.ProbeOp && o.Call > g.From && o.Call < g.To {
			n++
		}
	}
	return n, nil
}
