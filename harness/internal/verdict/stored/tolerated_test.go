package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestToleratedDelayIsThatOfTheRecovery(t *testing.T) {
	gaps := []reports.Silence{{From: 10 * time.Second, To: 90 * time.Second}, {From: 95 * time.Second, To: 99 * time.Second}}
	timings := reports.Timings{Gaps: gaps, FirstAck: 75 * time.Second}
	periods := []harness.BusyPeriod{stalled(1, 5), stalled(11, 13), stalled(20, 22), slowed(2, 30, 32), stalled(96, 98)}
	for fit, want := range map[bool]time.Duration{true: 3 * time.Second, false: 0} {
		if got := toleratedDelay(harness.MachineRecord{FiguresFit: fit, BusyPeriods: periods}, 15*time.Second, timings); got != want {
			t.Errorf("figures fit %t: got %v, want %v", fit, got, want)
		}
	}
}
