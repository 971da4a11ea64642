package hardware

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

func TestOnlyALongStallIsABusyPeriod(t *testing.T) {
	var w Watch
	w.note(harness.Stall{At: time.Second, Late: delay.StallLimit})
	w.note(harness.Stall{At: 5 * time.Second, Late: 3 * time.Second})
	want := []harness.BusyPeriod{{From: 2 * time.Second, To: 5 * time.Second, Stalled: true}}
	if got := w.record.BusyPeriods; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// A drill evaluates the measurements so far while the watch continues.
func TestALaterStallLeavesEarlierMeasurementsAlone(t *testing.T) {
	w := Watch{now: func() time.Duration { return 0 }}
	first := harness.Stall{At: time.Second, Late: 20 * time.Millisecond}
	w.note(first)
	earlier := w.SoFar(t.TempDir())
	w.note(harness.Stall{At: first.At, Late: 2 * first.Late})
	if want := []harness.Stall{first}; !slices.Equal(earlier.Stalls, want) {
		t.Errorf("got %+v, want %+v", earlier.Stalls, want)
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

// slowHost answers with its slowdown after a delay.
type slowHost struct {
	harness.Host
	name   string
	factor int
	delay  time.Duration
}

func (h slowHost) Name() string { return h.name }

func (h slowHost) Slowdown(ctx context.Context) (int, error) { return h.factor, wait.For(ctx, h.delay) }

func TestAStarvedHostIsRecordedBeforeItAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		began := time.Now()
		w := Watch{now: func() time.Duration { return time.Since(began) }}
		ctx, cancel := context.WithTimeout(t.Context(), 5700*ms)
		defer cancel()
		w.MeasureHosts(ctx, func() []harness.Host {
			return []harness.Host{slowHost{name: "m1", factor: 6, delay: 10 * ms}, slowHost{name: "m2", factor: 150, delay: 1500 * ms}}
		})
		want := []harness.BusyPeriod{
			{From: 2010 * ms, To: 3010 * ms, Host: "m2", Stalled: true},
			{From: 3010 * ms, To: 3510 * ms, Host: "m2", Slowdown: 150},
			{From: 3510 * ms, To: 5510 * ms, Host: "m2", Stalled: true},
		}
		if got := w.record.BusyPeriods; !slices.Equal(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
