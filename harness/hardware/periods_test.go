package hardware

import (
	"slices"
	"testing"
	"time"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyALongStallIsABusyPeriod(t *testing.T) {
	var w Watch
	w.note(harness.Stall{At: time.Second, Late: StallLimit})
	w.note(harness.Stall{At: 5 * time.Second, Late: 3 * time.Second})
	want := []harness.BusyPeriod{{From: 2 * time.Second, To: 5 * time.Second, Stalled: true}}
	if got := w.SoFar(t.TempDir()).BusyPeriods; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestACrowdedSecondHasItsSlowdown(t *testing.T) {
	w := Begin(t.TempDir(), func() time.Duration { return 0 }, func(err error) { t.Error(err) })
	defer w.Finish(t.TempDir())
	crowded := func() []harness.BusyPeriod {
		w.mu.Lock()
		w.queued += 100 * w.record.CPUs
		w.mu.Unlock()
		return w.SoFar(t.TempDir()).BusyPeriods
	}
	gomega.NewWithT(t).Eventually(crowded, time.Minute).Should(gomega.ContainElement(gomega.HaveField("Slowdown", gomega.BeNumerically(">", 0))))
}
