package otherload

import (
	"fmt"
	"time"
)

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
