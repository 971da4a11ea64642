package delay

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

const (
	// StallLimit is how late a timer may fire before the machine counts as stalled.
	StallLimit = 200 * time.Millisecond
	// FsyncLimit is how long a small fsync may take before the disk counts as slow.
	FsyncLimit = 500 * time.Millisecond
	// StarvedFactor is the slowdown at which a machine counts as overloaded instead of merely busy. A program that needs 0.1 s
	// of CPU then misses etcdctl's dial timeout of 2 s.
	StarvedFactor = 20
	// MinForTimeout is the least lost time that can explain the timeout of a request or a command.
	MinForTimeout = time.Second
)

// Delay describes how much stalls and other load delayed the local machine between two moments.
type Delay struct {
	// Span is the time between the two moments.
	Span time.Duration
	// Lost is the part of Span in which the machine was stalled or overloaded.
	Lost time.Duration
	// Slowed is the time that a computation lost in the rest of Span, because it had to share the CPUs. A program that mostly
	// waits loses far less.
	Slowed time.Duration
	// Stalled is true if a stall of a timer, a host or the disk falls into Span.
	Stalled bool
	// WorstTimer is how late a timer fired at worst, also if that was less than StallLimit.
	WorstTimer time.Duration
	// Untimed describes a delay without a timestamp or extent, or is "". Evidence from older releases records slow disks and
	// stalls this way. Such a delay may have occurred in any span.
	Untimed string

	// worstFsync is the longest slow fsync that may have fallen into Span.
	worstFsync time.Duration
}

// Between returns the time that the machine lost between two moments.
func Between(m harness.MachineRecord, from, to time.Duration) Delay {
	d := Delay{Span: max(to-from, 0), WorstTimer: m.WorstStall(from, to)}
	switch {
	case slices.ContainsFunc(m.BusyPeriods, isOfDisk):
		// This record has timestamps for all delays. Stalls may still be nil, because stored evidence omits an empty list.
	case m.Stalls == nil:
		d.Untimed = m.Unfit
	case m.FsyncWorst > FsyncLimit:
		d.Untimed = fmt.Sprintf("the disk was too busy: a 4 KiB fsync took %v", m.FsyncWorst.Round(time.Millisecond))
	}
	if d.Untimed != "" {
		d.worstFsync = m.FsyncWorst
	}

	var severe, crowded []harness.BusyPeriod
	for _, p := range busyPeriods(m) {
		if p.To <= from || p.From >= to {
			continue
		}
		d.Stalled = d.Stalled || p.Stalled
		if p.Disk {
			d.worstFsync = max(d.worstFsync, p.To-p.From)
		}
		if p.Stalled || p.Slowdown >= StarvedFactor {
			severe = append(severe, p)
		} else if p.Slowdown > 1 {
			crowded = append(crowded, p)
		}
	}

	d.Lost = covered(severe, from, to)
	for _, p := range crowded {
		begin := max(p.From, from)
		end := min(p.To, to)
		running := end - begin - covered(severe, begin, end)
		d.Slowed += running - running/time.Duration(p.Slowdown)
	}
	return d
}

// longestOwnStall is the longest delay of a timer that is attributed to a restore. A longer one may be a pause of the whole
// machine, such as a suspension, which no program's load shows.
const longestOwnStall = 5 * time.Second

// External is like Between, but leaves out the load that a large restore itself caused. That load does not excuse a missed RTO.
func External(m harness.MachineRecord, from, to time.Duration) Delay {
	if !m.OwnLoad {
		return Between(m, from, to)
	}
	pauses := slices.DeleteFunc(slices.Clone(m.Stalls), func(s harness.Stall) bool { return s.Late <= longestOwnStall })
	return Between(harness.MachineRecord{Stalls: pauses}, from, to)
}

func isOfDisk(p harness.BusyPeriod) bool { return p.Disk }

// busyPeriods returns the recorded periods and the stalls, in order. A record can have a stall without its period, because
// it keeps only the latest periods.
func busyPeriods(m harness.MachineRecord) []harness.BusyPeriod {
	periods := slices.Clone(m.BusyPeriods)
	for _, s := range m.Stalls {
		if s.Late > StallLimit {
			periods = append(periods, harness.BusyPeriod{From: s.At - s.Late, To: s.At, Stalled: true})
		}
	}
	slices.SortFunc(periods, func(a, b harness.BusyPeriod) int { return cmp.Compare(a.From, b.From) })
	return periods
}

// covered returns how much of the time between two moments lies in any of the sorted periods.
func covered(periods []harness.BusyPeriod, from, to time.Duration) (sum time.Duration) {
	for _, p := range periods {
		begin := max(p.From, from)
		end := min(p.To, to)
		if begin < end {
			sum += end - begin
			from = end
		}
	}
	return sum
}

// MayHaveStalled reports whether a stall, however short, may have fallen into the span.
func (d Delay) MayHaveStalled() bool { return d.Stalled || d.Untimed != "" }

// ExplainsOverrun reports whether the delay can account for CPU-bound work finishing late by overrun.
func (d Delay) ExplainsOverrun(overrun time.Duration) bool {
	lost := d.Lost + d.Slowed
	return d.Untimed != "" || (lost > 0 && lost >= overrun)
}

// ExplainsDeadline reports whether the delay can account for work not finishing within the span. How much more time the work
// needed is unknown, so the threshold is a delay of half the span.
func (d Delay) ExplainsDeadline() bool { return d.ExplainsOverrun(d.Span / 2) }

// ExplainsTimeout reports whether a request in the span may have timed out because of the delay. A machine that was short of
// CPU for most of the span needs no stall for that.
func (d Delay) ExplainsTimeout() bool {
	return d.Lost >= MinForTimeout || d.ExplainsDeadline()
}

// ExplainsElection reports whether the delay can have caused a leader election in a healthy cluster: a timer was late by the
// election timeout, or an fsync took half that long.
func (d Delay) ExplainsElection(timeout time.Duration) bool {
	if timeout <= 0 || !d.MayHaveStalled() {
		return false
	}
	return d.WorstTimer >= timeout || d.worstFsync >= timeout/2
}

// String describes the delay as a clause, such as "this machine stalled for 0.6 s".
func (d Delay) String() string {
	switch {
	case d.Untimed != "":
		return d.Untimed
	case d.Slowed > d.Lost:
		return fmt.Sprintf("other load delayed this machine by %.1f s", (d.Lost + d.Slowed).Seconds())
	case d.worstFsync > 0:
		return fmt.Sprintf("this machine or its disk stalled for %.1f s", d.Lost.Seconds())
	}
	return fmt.Sprintf("this machine stalled for %.1f s", d.Lost.Seconds())
}
