package stored

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/reports"
)

// toleratedDelay returns the time that a busy machine lost during the outage, if the figures count nevertheless.
func toleratedDelay(m harness.MachineRecord, gaps []reports.Silence) (sum time.Duration) {
	if !m.FiguresFit {
		return 0
	}
	for _, gap := range gaps {
		d := delay.Between(m, gap.From, gap.To)
		sum += d.Lost + d.Slowed
	}
	return sum
}
