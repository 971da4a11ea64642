package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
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
		"a stall during a finished schedule":     {"", stalled(40, 41), false},
		"a stall during the collection":          {"", stalled(86, 88), true},
		"little CPU during a finished schedule":  {"", slowed(5, 0, 90), true},
		"a stall before the traffic had started": {"", stalled(0, 5), false},
	} {
		ev := failedWith(deadline, c.busy)
		ev.Marks[harness.TrafficBegan] = 10 * time.Second
		ev.Marks[harness.TrafficEnded] = 85 * time.Second
		ev.Marks[harness.Collected] = 90 * time.Second
		ev.Schedule = &harness.ScheduleRecord{Unfinished: c.unfinished}
		if got := DelayExplainsSchedule(ev); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestADelayExplainsAScheduleThatEndedBetweenTwoEvents(t *testing.T) {
	for busy, want := range map[harness.BusyPeriod]bool{stalled(62, 78): true, stalled(30, 60): false} {
		ev := succeeded(failedWith("", busy))
		ev.Schedule = &harness.ScheduleRecord{Planned: 3, Played: make([]harness.PlayedEvent, 2), Unfinished: "the schedule ended before event 3"}
		if got := DelayExplainsSchedule(ev); got != want {
			t.Errorf("%+v: got %t, want %t", busy, got, want)
		}
	}
}

func TestADelayThatExcusedACheckExplainsASchedule(t *testing.T) {
	completed, err := check.Store(harness.Promise, check.ProcedureCompleted{})
	if err != nil {
		t.Fatal(err)
	}
	ev := succeeded(failedWith("", stalled(40, 42)))
	ev.Checks = []harness.StoredCheck{completed}
	ev.Procedure = harness.ProcedureRecord{Completed: true, Within: 79 * time.Second}
	if !DelayExplainsSchedule(ev) {
		t.Error("got no explanation for an overrun of 1 s with a stall of 2 s, want one")
	}
}
