package check_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOverloadExcusesOnlyARestartThatWasStillPending(t *testing.T) {
	for _, c := range []struct {
		pendingFor time.Duration
		busyFor    time.Duration
		want       harness.Verdict
	}{
		{50 * time.Second, time.Minute, harness.Inconclusive},
		{50 * time.Second, 10 * time.Second, harness.Violated},
		{0, time.Minute, harness.Violated},
	} {
		ev := &harness.Evidence{Hosts: []string{"m1"}, ElectionTimeout: time.Second}
		ev.Machine.BusyPeriods = []harness.BusyPeriod{{To: c.busyFor, Slowdown: 4}}
		restart := harness.Restart{Hosts: ev.Hosts, Took: 50 * time.Second, Differs: "etcd on m1 does not respond"}
		ev.Trials = []harness.TrialRecord{{Spec: restarts.Needs()[0], Ran: true, PendingFor: c.pendingFor, Restarts: []harness.Restart{restart}}}
		if got := restarts.Judge(ev); got.Verdict != c.want {
			t.Errorf("pending for %v, busy for %v: got %v, want %v", c.pendingFor, c.busyFor, got.Verdict, c.want)
		}
	}
}
