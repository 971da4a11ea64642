package hardware

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/slowdown"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// slowdowns records each second in which too many threads were runnable. It then measures the actual slowdown, because the
// count includes low-priority threads, which may delay nothing.
func (w *Watch) slowdowns() {
	for {
		from := w.now()
		queuedBefore, samplesBefore := w.queue()
		select {
		case <-w.stop:
			return
		case <-time.After(time.Second):
		}
		if queued, samples := w.queue(); w.isCrowded(queued-queuedBefore, samples-samplesBefore) {
			factor := slowdown.Measure()
			w.mu.Lock()
			w.addPeriod(harness.BusyPeriod{From: from, To: w.now(), Slowdown: factor})
			w.mu.Unlock()
		}
	}
}

func (w *Watch) queue() (queued, samples int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.queued, w.samples
}

// isCrowded reports whether too many threads were runnable on average. queued is the sum over all samples.
func (w *Watch) isCrowded(queued, samples int) bool { return queued > queueLimit*w.record.CPUs*samples }

// MeasureHosts records the periods in which a host is overloaded, until ctx is done. To keep the overhead low, it queries one
// host per second in rotation, and repeats a host while it is overloaded. The second between two queries counts as overloaded
// only if the previous query also found overload, so that a brief spike is not exaggerated.
func (w *Watch) MeasureHosts(ctx context.Context, present func() []harness.Host) {
	turn := 0
	starved := false
	for from := w.now(); wait.For(ctx, time.Second) == nil; from = w.now() {
		if !starved {
			from = w.now()
		}
		hosts := present()
		starved = len(hosts) > 0 && w.measureHost(ctx, hosts[turn%len(hosts)], from)
		if !starved {
			turn++
		}
	}
}

// measureHost queries one host, and reports whether it is overloaded. Each second without a response is recorded as a stall at
// once, because the response may arrive only after the overload has made a recovery command fail.
func (w *Watch) measureHost(ctx context.Context, host harness.Host, from time.Duration) (starved bool) {
	record := func(p harness.BusyPeriod) {
		p.From = from
		p.To = w.now()
		p.Host = host.Name()
		from = p.To
		starved = true
		w.mu.Lock()
		defer w.mu.Unlock()
		w.addPeriod(p)
	}
	answer := make(chan int, 1)
	var asking crew.Crew
	defer asking.Wait()
	asking.Go(func() {
		defer close(answer)
		answer <- slowdownOn(ctx, host)
	})
	for {
		select {
		case <-time.After(time.Second):
			record(harness.BusyPeriod{Stalled: true})
		case factor := <-answer:
			if factor >= delay.StarvedFactor {
				record(harness.BusyPeriod{Slowdown: factor})
			}
			return starved
		}
	}
}

// slowdownOn returns 0 for a host that cannot measure, for example because it is off.
func slowdownOn(ctx context.Context, host harness.Host) int {
	factor, err := host.Slowdown(ctx)
	if err != nil {
		return 0
	}
	return factor
}

// maxPeriods limits the size of the evidence. The oldest periods are dropped first.
const maxPeriods = 3600

// addPeriod records a period. The caller holds w.mu.
func (w *Watch) addPeriod(p harness.BusyPeriod) {
	if len(w.record.BusyPeriods) == maxPeriods {
		w.record.BusyPeriods = w.record.BusyPeriods[1:]
	}
	w.record.BusyPeriods = append(w.record.BusyPeriods, p)
}

// SoFar returns a copy of the measurements until now.
func (w *Watch) SoFar(dir string) harness.MachineRecord {
	unfit := w.unfit(dir)
	w.mu.Lock()
	defer w.mu.Unlock()
	record := w.record
	record.Unfit = unfit
	record.Stalls = slices.Clone(record.Stalls)
	record.BusyPeriods = slices.Clone(record.BusyPeriods)
	return record
}
