package harness

import "time"

// MachineRecord describes the load on the machine that ran the drill, which determines whether the measured times are reliable.
type MachineRecord struct {
	CPUs       int           `json:"cpus"`
	StallWorst time.Duration `json:"stall_worst_ns"` // worst lateness of a 10 ms timer
	StallTotal time.Duration `json:"stall_total_ns"`
	// Stalls holds the longest timer delay of each second, in order. Absent in evidence of older versions.
	Stalls     []Stall       `json:"stalls,omitempty"`
	FsyncWorst time.Duration `json:"fsync_worst_ns"`  // the slowest fsync of a small file next to the hosts' disks
	Unfit      string        `json:"unfit,omitempty"` // set if the machine was ever overloaded; the effect on a verdict depends on when
	// GaveUp says why the drill was given up, if this machine was too busy for it.
	GaveUp string `json:"gave_up,omitempty"`
	// FiguresFit is true if the measured times are reliable although the machine was overloaded, because the stalls were
	// negligible, outside the measured period, or caused by the recovery itself.
	FiguresFit bool `json:"figures_fit,omitempty"`
	// OtherLoad describes the other programs that slowed the recovery down, or is "". It makes the measured times unreliable,
	// even without a stall.
	OtherLoad string `json:"other_load,omitempty"`
	// OwnLoad is true if other programs were quiet during the recovery, and the database is large enough to keep the machine busy.
	// That load is part of the measured times.
	OwnLoad bool `json:"own_load,omitempty"`
	// BusyPeriods are the periods in which the machine was too busy. Absent in evidence of older versions.
	BusyPeriods []BusyPeriod `json:"busy_periods,omitempty"`
}

// BusyPeriod is a stall of more than 200 ms, an fsync of more than 500 ms, or about a second in which many threads waited for a
// CPU. Periods may overlap.
type BusyPeriod struct {
	From    time.Duration `json:"from_ns"`
	To      time.Duration `json:"to_ns"`
	Stalled bool          `json:"stalled,omitempty"`
	// Disk is true if the stall was a slow fsync. Older versions stored only FsyncWorst.
	Disk bool `json:"disk,omitempty"`
	// Slowdown is the elapsed time of a short computation at the end of the period, divided by its CPU time.
	Slowdown int `json:"slowdown,omitempty"`
	// Host is the host that was slow, or "" for firedrill's own process.
	Host string `json:"host,omitempty"`
}

// Stall is a timer of 10 ms that fired late.
type Stall struct {
	At   time.Duration `json:"at_ns"` // when it fired
	Late time.Duration `json:"late_ns"`
}

// WorstStall returns the worst lateness of a timer between two moments. Only the worst stall of each second is known,
// so it counts for the whole second. Older versions stored only the worst of all.
func (m MachineRecord) WorstStall(from, to time.Duration) (worst time.Duration) {
	if m.Stalls == nil {
		return m.StallWorst
	}
	for _, s := range m.Stalls {
		second := s.At.Truncate(time.Second)
		if second+time.Second > from && min(second, s.At-s.Late) <= to {
			worst = max(worst, s.Late)
		}
	}
	return worst
}
