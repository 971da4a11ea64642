package hardware

import (
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
)

// slowdowns records each second in which too many threads wanted a CPU. It then measures the slowdown, because the number of
// threads includes those with a low priority.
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
			factor := slowdown()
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

// isCrowded reports whether too many threads wanted a CPU, given their sum in some samples.
func (w *Watch) isCrowded(queued, samples int) bool { return queued > queueLimit*w.record.CPUs*samples }

// computeTime is longer than the time slice that a thread gets when it wakes.
const computeTime = 10 * time.Millisecond

// slowdown computes for computeTime, and returns how many times longer that took; 0 if the system does not tell.
func slowdown() int {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	begun := time.Now()
	var first, now unix.Timespec
	err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &first)
	for err == nil && time.Duration(now.Nano()-first.Nano()) < computeTime {
		err = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now)
	}
	if err != nil {
		return 0
	}
	return int(time.Since(begun) / computeTime)
}

// maxPeriods bounds the evidence. The oldest periods give way.
const maxPeriods = 3600

// addPeriod records a period. The caller holds w.mu.
func (w *Watch) addPeriod(p harness.BusyPeriod) {
	if len(w.record.BusyPeriods) == maxPeriods {
		w.record.BusyPeriods = w.record.BusyPeriods[1:]
	}
	w.record.BusyPeriods = append(w.record.BusyPeriods, p)
}

// SoFar returns the measurements until now.
func (w *Watch) SoFar(dir string) harness.MachineRecord {
	unfit := w.unfit(dir)
	w.mu.Lock()
	defer w.mu.Unlock()
	record := w.record
	record.Unfit = unfit
	record.BusyPeriods = slices.Clone(record.BusyPeriods)
	return record
}
