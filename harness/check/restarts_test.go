package check_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOverloadExcusesOnlyARestartThatWasStillPending(t *testing.T) {
	const silent = "etcd on m1 does not respond"
	const pending = silent + " (still starting when the wait ended)"
	for _, c := range []struct {
		differs string
		busyFor time.Duration
		want    harness.Verdict
	}{
		{pending, time.Minute, harness.Inconclusive},
		{pending, 10 * time.Second, harness.Violated},
		{silent, time.Minute, harness.Violated},
		{"etcd on m1 exited with status 2", time.Minute, harness.Violated},
	} {
		ev := &harness.Evidence{Hosts: []string{"m1"}, ElectionTimeout: time.Second}
		ev.Machine.BusyPeriods = []harness.BusyPeriod{{To: c.busyFor, Slowdown: 4}}
		restart := harness.Restart{Hosts: ev.Hosts, Took: 50 * time.Second, Differs: c.differs}
		ev.Trials = []harness.TrialRecord{{Spec: restarts.Needs()[0], Ran: true, Restarts: []harness.Restart{restart}}}
		if got := restarts.Judge(ev); got.Verdict != c.want {
			t.Errorf("%s, busy for %v: got %v, want %v", c.differs, c.busyFor, got.Verdict, c.want)
		}
	}
}
