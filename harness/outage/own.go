package outage

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Own returns firedrill's own part of the gaps: the strike, and the time from the detection of the disaster to the start of
// the recovery, in which the drill replaces hosts and places backups. Only a gap that lasts until the recovery starts has
// such a part, because a cluster that serves again by itself has not waited for the drill.
func Own(ev *harness.Evidence, gaps []Silence) time.Duration {
	began, ok := ev.At(harness.ProcedureBegan)
	if !ok || len(ev.Steps) == 0 || ev.GameDay != nil { // a team works from the strike on
		return 0
	}
	struck := ev.Marks[harness.Struck]
	tookEffect := max(struck, ev.Marks[harness.TookEffect])
	detected := max(tookEffect, ev.Marks[harness.Detected], ev.Marks[harness.QuorumLost], ev.Marks[harness.ElectionAwaited])
	for _, gap := range gaps {
		if gap.From < began && began <= gap.To {
			return (gap.overlap(struck, tookEffect) + gap.overlap(detected, began)).Truncate(time.Millisecond)
		}
	}
	return 0
}

// overlap returns how much of the gap lies between two offsets.
func (s Silence) overlap(from, to time.Duration) time.Duration {
	return max(0, min(s.To, to)-max(s.From, from))
}
