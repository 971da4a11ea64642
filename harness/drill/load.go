package drill

import (
	"cmp"
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// measuringLoad returns the work of a stage during which the load of other programs is measured.
func (d *drill) measuringLoad(do func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		defer crew.InBackground(ctx, d.otherLoad.Measure)()
		return do(ctx)
	}
}

// otherLoad is the part of otherload.Load that rateTimings needs.
type otherLoad interface {
	IsQuiet() bool
	Warning() string
}

// rateTimings records whether the measured times are reliable. The stalls of an otherwise quiet machine are part of the result
// if the database is large enough to cause them.
func rateTimings(m *harness.MachineRecord, marks map[harness.Mark]time.Duration, others otherLoad, isLarge bool) {
	m.OtherLoad = others.Warning()
	if m.OtherLoad == "" && !others.IsQuiet() {
		m.OtherLoad = describeSlowdown(*m, marks)
	}
	m.OwnLoad = isLarge && others.IsQuiet()
	wasOverloadedByRestore := m.Unfit != "" && m.OwnLoad
	m.FiguresFit = m.OtherLoad == "" && (wasOverloadedByRestore || timingsAreValid(*m, marks))
}

// describeSlowdown returns a warning if the machine lost half of the recovery's time to work of unknown origin, or "".
func describeSlowdown(m harness.MachineRecord, marks map[harness.Mark]time.Duration) string {
	d := delay.Between(m, marks[harness.Struck], cmp.Or(marks[harness.Settled], marks[harness.TrafficEnded]))
	if d.Slowed <= d.Span/2 {
		return ""
	}
	return "the machine was too busy: " + d.String()
}

// timingsAreValid reports whether the measured timings are valid although this machine was overloaded at some point. They are valid
// if timers and disk were not delayed between the fault and the return of stable service, or if the delays were negligible.
func timingsAreValid(m harness.MachineRecord, marks map[harness.Mark]time.Duration) bool {
	struck, began := marks[harness.Struck]
	settled, ended := marks[harness.Settled]
	if m.Unfit == "" || !began || !ended {
		return false
	}

	d := delay.Between(m, struck, settled)
	keptUp := !d.MayHaveStalled() && d.WorstTimer <= delay.StallLimit
	negligible := d.Untimed == "" && max(d.Lost+d.Slowed, d.WorstTimer) <= restoreTime(marks)*negligiblePercent/100
	return keptUp || negligible
}

// negligiblePercent is the percentage of the restore time that may be lost to stalls and other load. It is not zero, because
// copying a large database causes slow fsyncs even on an idle machine.
const negligiblePercent = 5

// restoreTime returns the time from the start of the procedure to the start of a restored member, which is a lower bound for
// the outage. It returns 0 unless quorum was lost and data was restored, because in other drills even a short stall can be most
// of the outage.
func restoreTime(marks map[harness.Mark]time.Duration) time.Duration {
	_, wasDown := marks[harness.QuorumLost]
	began, hasBegun := marks[harness.ProcedureBegan]
	replaced, wasReplaced := marks[harness.HistoryReplaced]
	if !wasDown || !hasBegun || !wasReplaced {
		return 0
	}
	return replaced - began
}
