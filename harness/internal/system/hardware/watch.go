package hardware

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// queueLimit is the highest acceptable average of runnable threads per CPU. CPU-bound work slows down by that factor, although
// timers are hardly delayed, because their threads mostly sleep.
const queueLimit = 4

// Watch measures how busy the machine is while a drill or a rehearsal runs.
type Watch struct {
	stop, done chan struct{}
	now        func() time.Duration

	mu              sync.Mutex
	record          harness.MachineRecord
	queued, samples int // threads that ran or waited for a CPU, in all samples
}

// Begin starts measuring how late a 10 ms timer fires, and how long an fsync in dir takes. now returns the time since the start
// of the run. broke is called if the measurement fails with an internal error.
func Begin(dir string, now func() time.Duration, broke func(error)) *Watch {
	w := &Watch{stop: make(chan struct{}), done: make(chan struct{}), now: now, record: harness.MachineRecord{CPUs: runtime.NumCPU(), Stalls: []harness.Stall{}}}
	probe := openProbe(dir)
	go func() {
		defer close(w.done)
		defer probe.close()
		if err := crew.Caught(func() { w.measure(probe) }); err != nil {
			broke(fmt.Errorf("the load monitor panicked: %w", err))
		}
	}()
	return w
}

func (w *Watch) measure(probe diskProbe) {
	var measuring crew.Crew
	measuring.Go(w.stalls)
	measuring.Go(w.slowdowns)
	measuring.Go(func() { w.watchDisk(probe.sync) })
	measuring.Wait()
}

const (
	stallTick  = 10 * time.Millisecond
	queueEvery = 10 // ticks
)

func (w *Watch) stalls() {
	timer := time.NewTimer(stallTick)
	defer timer.Stop()
	for tick := 0; ; tick++ {
		if tick%queueEvery == 0 {
			w.sample()
		}
		due := time.Now().Add(stallTick)
		timer.Reset(stallTick)
		select {
		case <-w.stop:
			return
		case <-timer.C:
		}
		if late := time.Since(due); late > stallTick {
			w.note(harness.Stall{At: w.now(), Late: late})
		}
	}
}

// sample counts the runnable threads other than the calling one. See proc_loadavg(5).
func (w *Watch) sample() {
	text, err := os.ReadFile("/proc/loadavg")
	if fields := strings.Fields(string(text)); err == nil && len(fields) > 3 {
		running, _, _ := strings.Cut(fields[3], "/")
		if n, err := strconv.Atoi(running); err == nil {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.queued += max(0, n-1)
			w.samples++
		}
	}
}

// note records a stall. Only the worst stall of each second is listed, because a drill on a busy machine has thousands.
func (w *Watch) note(s harness.Stall) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.record.StallTotal += s.Late
	w.record.StallWorst = max(w.record.StallWorst, s.Late)
	if s.Late > delay.StallLimit {
		w.addPeriod(harness.BusyPeriod{From: s.At - s.Late, To: s.At, Stalled: true})
	}
	last := len(w.record.Stalls) - 1
	if last < 0 || w.record.Stalls[last].At/time.Second != s.At/time.Second {
		w.record.Stalls = append(w.record.Stalls, s)
	} else if w.record.Stalls[last].Late < s.Late {
		w.record.Stalls[last] = s
	}
}

// LateSince returns the longest timer delay since a given time, measured from the start of the run.
func (w *Watch) LateSince(at time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.record.WorstStall(at, w.now())
}

// unfit returns why the timings measured so far are unreliable, or "" if they are reliable.
func (w *Watch) unfit(dir string) string {
	probe := openProbe(dir)
	defer probe.close()
	w.timeFsync(probe.sync)

	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.record.StallWorst > delay.StallLimit:
		return fmt.Sprintf("the machine was too busy: it stalled for %v", w.record.StallWorst.Round(time.Millisecond))
	case w.record.FsyncWorst > delay.FsyncLimit:
		return fmt.Sprintf("the disk was too busy: a 4 KiB fsync took %v", w.record.FsyncWorst.Round(time.Millisecond))
	}
	return ""
}

// Finish stops measuring and returns the record, which says whether the timings are reliable.
func (w *Watch) Finish(dir string) harness.MachineRecord {
	close(w.stop)
	<-w.done
	return w.SoFar(dir)
}
