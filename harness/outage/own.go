package outage

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Own returns the harness overhead within the gaps: the time to inject the fault, plus the time from the detection of the
// disaster to the start of the recovery, in which the drill replaces hosts and copies backups. Only a gap that lasts until the
// recovery starts includes overhead, because a cluster that recovers by itself has not waited for the drill.
func Own(ev *harness.Evidence, gaps []Silence) time.Duration {
	began, ok := ev.At(harness.ProcedureBegan)
	if !ok || len(ev.Steps) == 0 || ev.GameDay != nil { // a team can start working as soon as the fault is injected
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
