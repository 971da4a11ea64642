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

func TestADelayExplainsAScheduleIfItHidAnObservation(t *testing.T) {
	trial := func(read bool) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			ev.Trials = []harness.TrialRecord{{Begun: 100 * time.Second, Took: 10 * time.Second, Read: read}}
		}
	}
	failedEvent := func(took time.Duration) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			ev.Steps = []harness.StepRecord{{At: 30 * time.Second, Took: took, Error: "failed"}}
		}
	}
	for name, c := range map[string]struct {
		busy  harness.BusyPeriod
		alter func(*harness.Evidence)
		want  bool
	}{
		"most of the traffic":          {stalled(0, 50), func(*harness.Evidence) {}, true},
		"a trial that could not read":  {stalled(102, 104), trial(false), true},
		"a trial that could read":      {stalled(102, 104), trial(true), false},
		"before a trial":               {stalled(92, 94), trial(false), false},
		"an event that timed out":      {stalled(30, 35), failedEvent(5 * time.Second), true},
		"an event that failed at once": {stalled(30, 35), failedEvent(time.Second), false},
	} {
		ev := succeeded(failedWith("", c.busy))
		ev.Marks[harness.TrafficEnded] = 85 * time.Second
		ev.Marks[harness.Collected] = 90 * time.Second
		c.alter(ev)
		if got := DelayExplainsSchedule(ev); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestADelayEndsAScheduleOnlyInALongWait(t *testing.T) {
	for name, c := range map[string]struct {
		missed string
		wait   time.Duration
		want   bool
	}{
		"an event was missed for another reason": {"m1 leads already", 20 * time.Second, true},
		"an event ended the schedule":            {"m2 is gone", 20 * time.Second, false},
		"the wait was shorter than any timeout":  {"", time.Second, false},
	} {
		ev := succeeded(failedWith("", stalled(60, 80)))
		ev.Marks[harness.ProcedureEnded] = time.Minute + c.wait
		ev.Schedule = &harness.ScheduleRecord{Planned: 3, Played: []harness.PlayedEvent{{}, {Missed: c.missed}}, Unfinished: "it ended: m2 is gone"}
		Upgrade(ev)
		if got := DelayExplainsSchedule(ev); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
