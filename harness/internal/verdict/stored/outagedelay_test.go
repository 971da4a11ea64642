package stored

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestDelayIsThatOfAllGaps(t *testing.T) {
	gaps := []reports.Silence{{From: 10 * time.Second, To: 90 * time.Second}, {From: 95 * time.Second, To: 99 * time.Second}}
	for name, c := range map[string]struct {
		machine harness.MachineRecord
		unfit   []string
		want    *int64
	}{
		"a calm machine":          {},
		"load outside the gaps":   {harness.MachineRecord{BusyPeriods: []harness.BusyPeriod{stalled(1, 5)}}, []string{"busy"}, new(int64(0))},
		"load in both gaps":       {harness.MachineRecord{BusyPeriods: []harness.BusyPeriod{stalled(20, 22), slowed(2, 30, 32), stalled(96, 98)}}, nil, new(int64(5000))},
		"load at an unknown time": {harness.MachineRecord{Unfit: "busy"}, []string{"busy"}, new(int64(84_000))},
	} {
		got := delayOf(&harness.Evidence{Machine: c.machine}, reports.Timings{Gaps: gaps, Unfit: c.unfit})
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
