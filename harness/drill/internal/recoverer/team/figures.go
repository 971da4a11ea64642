package team

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/dataloss"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

const (
	// secondsShown is how many seconds of traffic are kept.
	secondsShown = 300
	// secondsOpen is how many seconds the raw probe latencies are kept before they are reduced to quantiles, because operations
	// are reported slightly after they finish.
	secondsOpen = 2
	// maxProbes is the maximum number of latencies kept per second. A probe is sent at most every 20 ms, and extra responses arrive in
	// a burst after an outage.
	maxProbes = 256
)

// trafficStats holds per-second statistics of client writes, for the dashboard's charts.
type trafficStats struct {
	list []second // in order; there may be gaps
}

type second struct {
	number        int64 // from the drill's start
	acked, failed int64
	probes        []time.Duration // raw latencies; nil after secondsOpen
	p50, p99      time.Duration   // set when probes is dropped
}

// add counts an operation that ended.
func (f *trafficStats) add(op harness.Operation) {
	s := f.at(int64(op.Return / time.Second))
	if s == nil || op.Kind == harness.ReadOp {
		return
	}
	if op.Outcome != harness.Acked {
		s.failed++
		return
	}
	s.acked++
	if op.Kind == harness.ProbeOp && s.probes != nil && len(s.probes) < maxProbes {
		s.probes = append(s.probes, op.Return-op.Call)
	}
}

// at returns the entry for a second, adding it if it is the newest. It returns nil for a past second that has no recent entry.
func (f *trafficStats) at(number int64) *second {
	n := len(f.list)
	if n > 0 && number <= f.list[n-1].number {
		for i := n - 1; i >= max(0, n-secondsOpen-1); i-- {
			if f.list[i].number == number {
				return &f.list[i]
			}
		}
		return nil
	}
	f.list = append(f.list, second{number: number, probes: make([]time.Duration, 0, maxProbes)})
	for i := range f.list {
		if s := &f.list[i]; s.probes != nil && s.number < number-secondsOpen {
			s.p50, s.p99 = quantiles(s.probes)
			s.probes = nil
		}
	}
	if extra := len(f.list) - secondsShown; extra > 0 {
		f.list = slices.Delete(f.list, 0, extra)
	}
	return &f.list[len(f.list)-1]
}

// seconds returns the traffic until now, without the second that has not ended. Where a second is
// missing, no request ended in it.
func (f *trafficStats) seconds(now time.Duration) []gameday.Second {
	until := int64(now / time.Second)
	shown := []gameday.Second{}
	if len(f.list) == 0 {
		return shown
	}
	i := 0
	for number := max(f.list[0].number, until-secondsShown); number < until; number++ {
		for i < len(f.list) && f.list[i].number < number {
			i++
		}
		is := gameday.Second{At: time.Duration(number) * time.Second}
		if i < len(f.list) && f.list[i].number == number {
			s := f.list[i]
			if s.probes != nil {
				s.p50, s.p99 = quantiles(s.probes)
			}
			is.Acked = s.acked
			is.Failed = s.failed
			is.P50 = s.p50
			is.P99 = s.p99
		}
		shown = append(shown, is)
	}
	return shown
}

// quantiles are the median and the 99th percentile, each a value that was seen.
func quantiles(probes []time.Duration) (p50, p99 time.Duration) {
	n := len(probes)
	if n == 0 {
		return 0, 0
	}
	sorted := slices.Sorted(slices.Values(probes))
	return statistics.Middle(sorted), sorted[(n*99+99)/100-1]
}

// alarmDelay is how long an outage or symptom must last before the alarm is raised.
const alarmDelay = 2 * time.Second

// Serves records that the cluster has stopped or resumed acknowledging writes.
func (e *state) Serves(at time.Duration, serving bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.earlierOutage = e.outageUntil(at)
	e.service.Known = true
	e.service.Serving = serving
	e.service.Since = at
	if serving {
		e.service.Back = at
	}
	e.change()
}

// Unmeasured is called when clients have stopped.
func (e *state) Unmeasured() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.service.Known = false
	e.change()
}

// Answered counts an operation of a client.
func (e *state) Answered(op harness.Operation) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.trafficStats.add(op)
}

// watchService raises the alarm if there is a lasting outage after the fault.
func (e *state) watchService() {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := e.service
	if e.struck == 0 || e.isOverLocked() || !lacksSymptom(e.alarm) || !s.Known || s.Serving || e.clock()-s.Since < alarmDelay {
		return
	}
	e.ring("etcd acknowledges no writes")
	e.change()
}

// Service returns whether writes are acknowledged.
func (e *state) Service() dataloss.Service {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.service
}
