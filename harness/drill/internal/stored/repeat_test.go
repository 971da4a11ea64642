package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyADelayInItsTimeExplainsAScheduleWithoutAVerdict(t *testing.T) {
	const hung = "the schedule ended at event 2"
	for name, c := range map[string]struct {
		unfinished string
		busy       harness.BusyPeriod
		want       bool
	}{
		"an event hung on a starved machine":     {hung, stalled(35, 55), true},
		"an event hung through a short stall":    {hung, stalled(40, 41), false},
		"an event hung after a long stall":       {hung, stalled(10, 30), false},
		"a stall during a finished schedule":     {"", stalled(40, 41), true},
		"little CPU during a finished schedule":  {"", slowed(5, 0, 90), true},
		"a stall before the traffic had started": {"", stalled(0, 5), false},
	} {
		ev := failedWith(deadline, c.busy)
		ev.Marks[harness.TrafficBegan] = 10 * time.Second
		ev.Marks[harness.Collected] = 90 * time.Second
		ev.Schedule = &harness.ScheduleRecord{Unfinished: c.unfinished}
		if got := DelayExplainsSchedule(ev); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
