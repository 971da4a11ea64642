package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// NoOutageBeyondElection holds when clients never waited for longer than it takes to elect a leader. While a quorum is
// there, a lost member may cost them no more, even if it was the leader. Each gap between acknowledged probes, from the
// strike until the drill had settled, is compared with four election time-outs:
//
//	two until the lost leader is missed: raft draws each member's time-out anew
//	between one election time-out and two
//	+ two more, because a vote that is split, or that is refused by a member
//	  which heard from the leader a little later, is repeated after another draw
//
// A healthy machine needs one or two.
//
// A longer gap proves nothing if this machine was too busy for figures, unless the gap is more than twice as long as
// the bound plus the time by which the machine was late. A gap also proves nothing if timers were late by an election
// time-out during it, if the disk was late by half of one, or if hardly any probe was sent. A gap that is short enough
// is so on any machine.
type NoOutageBeyondElection struct{ none }

// draws is how many election time-outs an election may take.
const draws = 4

// Name is no-outage-beyond-election.
func (NoOutageBeyondElection) Name() string { return "no-outage-beyond-election" }

// Claim returns the statement that Held affirms.
func (NoOutageBeyondElection) Claim() string {
	return fmt.Sprintf("after the strike, writes never paused for longer than a leader election may take (%d election time-outs)", draws)
}

// Judge compares the longest gap with the bound.
func (NoOutageBeyondElection) Judge(ev *harness.Evidence) harness.Result {
	if ev.ElectionTimeout <= 0 {
		return notSeen("the members' election time-out is not known")
	}
	return judgeOutage(ev, func(probes outage.Service) harness.Result {
		if result := exceeded(ev, probes); result != nil {
			return *result
		}
		if len(probes.Gaps) == 0 {
			return held("no gap of more than %v among %d acknowledged probes", harness.GapThreshold, probes.Since)
		}
		return held("%d gaps of more than %v, the longest of %s", len(probes.Gaps), harness.GapThreshold, words.Seconds(longest(probes.Gaps).Length()))
	})
}

// judgeOutage lets judge decide on the probes. It holds only if the outage was watched from its start to its end.
func judgeOutage(ev *harness.Evidence, judge func(outage.Service) harness.Result) harness.Result {
	_, ended := ev.At(harness.ProcedureEnded)
	if _, over := ev.At(harness.TrafficEnded); !ended || !over {
		return notSeen("traffic was not watched until after the procedure")
	}
	seen, err := outage.Of(ev)
	switch {
	case err != nil:
		return notSeen("the ledger cannot be read: %v", err)
	case seen.Unwatched:
		return notSeen("no traffic ran after a strike")
	case seen.Unserved:
		return notSeen("no client was served before the strike, so none can have lost service")
	case seen.Probes.Acks == 0:
		return notSeen("no probe was ever acknowledged, so no service was seen that could be lost")
	}
	result := judge(seen.Probes)
	if result.Verdict != harness.Held {
		return result
	}
	_, settled := ev.At(harness.Settled)
	switch {
	case seen.Probes.Open:
		return notSeen("the last gap was still open at the end of the drill")
	case !settled:
		return notSeen("after the procedure there were no 2 s without a gap, so the outage was not watched to its end")
	case seen.Probes.Since < minimum:
		return notSeen("only %d probes were acknowledged after the strike, and %d are needed", seen.Probes.Since, minimum)
	}
	return result
}

// exceeded returns the result if a gap is longer than the bound, else nil.
func exceeded(ev *harness.Evidence, probes outage.Service) *harness.Result {
	worst, bound := longest(probes.Gaps), draws*ev.ElectionTimeout
	if worst.Length() <= bound {
		return nil
	}
	said := fmt.Sprintf("no probe was acknowledged for %s, and an election takes %s at most", words.Seconds(worst.Length()), words.Seconds(bound))
	sent, err := sentIn(ev, worst)
	var result harness.Result
	switch {
	case err != nil:
		result = notSeen("the ledger cannot be read: %v", err)
	case excused(ev, worst):
		result = notSeen("%s, perhaps because this machine was busy: %s", said, ev.Machine.Unfit)
	case sent < minimum:
		result = notSeen("%s, but only %d were sent in that time", said, sent)
	default:
		result = violated(tooLong(probes.Gaps, bound), "%s", said)
	}
	return &result
}

// excused reports whether this machine may have caused a gap that is too long. It must have stood still within the gap,
// because it sends the probes too.
func excused(ev *harness.Evidence, gap outage.Silence) bool {
	m := ev.Machine
	if m.Unfit == "" {
		return false
	}
	over, _ := ev.At(harness.TrafficEnded)
	share := m.StallTotal.Seconds() / over.Seconds()
	late := time.Duration(min(share, 1) * float64(gap.Length()))
	return stoodStill(ev, gap.From, gap.To) || gap.Length() <= 2*draws*ev.ElectionTimeout+late
}

// stoodStill reports whether this machine was so late between two moments that a healthy member may miss its leader, or
// a request may time out: timers by an election time-out, or the disk by half of one at any time.
func stoodStill(ev *harness.Evidence, from, to time.Duration) bool {
	m, timeout := ev.Machine, ev.ElectionTimeout
	return m.Unfit != "" && timeout > 0 && (m.WorstStall(from, to) >= timeout || m.FsyncWorst >= timeout/2)
}

// tooLong describes the gaps beyond the bound.
func tooLong(gaps []outage.Silence, bound time.Duration) (list []string) {
	for _, g := range gaps {
		if g.Length() <= bound {
			continue
		}
		text := fmt.Sprintf("from %s to %s: %s without an acknowledged probe", words.Seconds(g.From), words.Seconds(g.To), words.Seconds(g.Length()))
		if g.Open {
			text += ", and none after it"
		}
		list = append(list, text)
	}
	return list
}

func longest(gaps []outage.Silence) (worst outage.Silence) {
	if len(gaps) == 0 {
		return outage.Silence{}
	}
	return slices.MaxFunc(gaps, func(a, b outage.Silence) int { return int(a.Length() - b.Length()) })
}

// sentIn counts the probes that were sent while none was acknowledged.
func sentIn(ev *harness.Evidence, g outage.Silence) (n int, err error) {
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
