package hardware

import (
	"fmt"
	"time"
)

// This file measures the work of programs that have nothing to do with firedrill. A large restore keeps a machine
// busy by itself, so late timers and slow fsyncs do not show whether its time is reliable.
//
// It reads Linux's /proc. On other systems, and if the hosts' processes are not visible there, the load is unknown.
//
// # Unreliable times
//
// A drill rates the times of its recovery by these rules:
//
//   - Other programs used a quarter of the CPUs, and less than a quarter was idle. The times are unreliable.
//   - The database has at least 48 MiB. Other programs used under 15% of the CPUs, and under 10 MiB/s of the disks. The times are
//     reliable, because the restore itself caused any stalls.
//   - The machine lost half of the time, and other programs cannot be ruled out. The times are unreliable.
//   - The machine stalled in a drill. The times are unreliable, unless quorum was lost, and the lost time is at most 5% of the
//     time until a restored member starts.
//
// The first matching rule applies. Missing the RTO by no more than the lost time is inconclusive, even if the times are reliable.
// In the second rule, only a pause of the whole machine for more than 5 s counts as lost time.
//
// firedrill finds other programs in /proc. The first two rules do not apply if it cannot see its hosts there, as with pods, or
// from inside a container. The second does not apply to drills that run in parallel. Only root sees the disk use of other users.

// Load is the work of other programs in a period. The zero value means that it is unknown.
type Load struct {
	span                         time.Duration
	ticks, idleTicks, otherTicks int64 // of all CPUs together
	otherBytes                   int64 // read from and written to disks
	shared                       bool  // another drill of this process ran too, and its work is not included
}

// The limits are shares of all CPUs, and bytes per second.
const (
	quietCPU  = 0.15
	heavyCPU  = 0.25
	spareCPU  = 0.25 // with this much idle time, other programs take nothing from the drill
	quietDisk = 10 << 20
)

func (l *Load) add(more Load) {
	l.span += more.span
	l.ticks += more.ticks
	l.idleTicks += more.idleTicks
	l.otherTicks += more.otherTicks
	l.otherBytes += more.otherBytes
	l.shared = l.shared || more.shared
}

func (l Load) share(ticks int64) float64 { return float64(ticks) / float64(l.ticks) }

// IsQuiet reports whether the drill was seen to have the machine to itself.
func (l Load) IsQuiet() bool {
	if l.ticks == 0 || l.shared {
		return false
	}
	return l.share(l.otherTicks) < quietCPU && float64(l.otherBytes) < quietDisk*l.span.Seconds()
}

// Warning describes a load that inflates the measured times, or returns "".
func (l Load) Warning() string {
	if l.ticks == 0 || l.share(l.otherTicks) < heavyCPU || l.share(l.idleTicks) >= spareCPU {
		return ""
	}
	return fmt.Sprintf("the machine was too busy: other programs used %.0f%% of its CPUs", 100*l.share(l.otherTicks))
}
