package stored

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/reports"
)

// toleratedDelay returns how much of the outage was caused by load on this machine. It returns 0 unless the machine was
// overloaded and the timings were accepted anyway (m.FiguresFit). It covers only the time from the start of the procedure to
// the first acknowledged write, because the drill's preparation is subtracted from the RTO separately.
func toleratedDelay(m harness.MachineRecord, began time.Duration, timings reports.Timings) (sum time.Duration) {
	if !m.FiguresFit {
		return 0
	}
	for _, gap := range timings.Gaps {
		from := max(gap.From, began)
		to := gap.To
		if timings.FirstAck > 0 {
			to = min(to, began+timings.FirstAck)
		}
		if from >= to {
			continue
		}

		d := delay.External(m, from, to)
		sum += d.Lost + d.Slowed
	}
	return sum
}
