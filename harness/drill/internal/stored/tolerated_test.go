package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestToleratedDelayIsThatOfTheOutage(t *testing.T) {
	gaps := []reports.Silence{{From: 10 * time.Second, To: 90 * time.Second}}
	periods := []harness.BusyPeriod{stalled(1, 5), stalled(20, 22), slowed(2, 30, 32)}
	for fit, want := range map[bool]time.Duration{true: 3 * time.Second, false: 0} {
		if got := toleratedDelay(harness.MachineRecord{FiguresFit: fit, BusyPeriods: periods}, gaps); got != want {
			t.Errorf("figures fit %t: got %v, want %v", fit, got, want)
		}
	}
}
