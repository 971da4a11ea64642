package hardware

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Of each second the worst stall is kept, so that it can be told when it was.
func TestTheWorstStallOfASecondIsKept(t *testing.T) {
	const ms = time.Millisecond
	w := Watch{now: func() time.Duration { return 6 * time.Second }, record: harness.MachineRecord{Stalls: []harness.Stall{}}}
	for _, s := range []harness.Stall{{At: 100 * ms, Late: 20 * ms}, {At: 900 * ms, Late: 300 * ms}, {At: 990 * ms, Late: 30 * ms}, {At: 5100 * ms, Late: 40 * ms}} {
		w.note(s)
	}
	if n := len(w.record.Stalls); n != 2 || w.record.StallWorst != 300*ms || w.record.StallTotal != 390*ms {
		t.Errorf("kept: %+v", w.record)
	}
	if early, since := w.LateSince(500*ms), w.LateSince(1500*ms); early != 300*ms || since != 40*ms {
		t.Errorf("late since then by %v and %v", early, since)
	}
	for _, c := range []struct{ from, to, want time.Duration }{
		{0, 10 * time.Second, 300 * ms},
		{500 * ms, 700 * ms, 300 * ms}, // of that second only the worst is known
		{1000 * ms, 5000 * ms, 40 * ms},
		{1000 * ms, 4000 * ms, 0},
		{6000 * ms, 7000 * ms, 0},
	} {
		if got := w.record.WorstStall(c.from, c.to); got != c.want {
			t.Errorf("from %v to %v: %v, want %v", c.from, c.to, got, c.want)
		}
	}
	old := harness.MachineRecord{StallWorst: 300 * ms}
	if got := old.WorstStall(time.Hour, 2*time.Hour); got != 300*ms {
		t.Errorf("of older evidence: %v", got)
	}
}

// Threads that wait for a CPU make it busy although timers are in time.
func TestMoreThreadsThanCPUsAreBusy(t *testing.T) {
	w := Watch{record: harness.MachineRecord{CPUs: 2}}
	for queued, want := range map[int]bool{80: false, 81: true, 600: true} {
		if got := w.isCrowded(queued, 10); got != want {
			t.Errorf("%d in 10 samples: got crowded %t, want %t", queued, got, want)
		}
	}
}
