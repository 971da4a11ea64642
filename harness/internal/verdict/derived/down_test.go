package derived

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAMemberIsDescribedByItsStartsAndExits(t *testing.T) {
	const began, broken = 100, "invalid database"
	ev := &harness.Evidence{Marks: map[harness.Mark]time.Duration{harness.ProcedureBegan: began}}
	start := func(at time.Duration, unasked bool) {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: at, EtcdStart: &harness.EtcdStart{Unasked: unasked}})
	}
	exit := func(at time.Duration, e harness.EtcdExit) {
		ev.Exits = append(ev.Exits, harness.HostExit{Host: "m1", At: at, EtcdExit: e})
	}
	expect := func(when string, want harness.DownMember, runsAgain bool) {
		t.Helper()
		want.Host = "m1"
		if got, runs := Down(ev, "m1"), RunsAgain(ev, "m1"); got != want || runs != runsAgain {
			t.Errorf("%s: got %+v and %t, want %+v and %t", when, got, runs, want, runsAgain)
		}
	}
	start(10, false)
	exit(20, harness.EtcdExit{Words: broken})
	start(110, true)
	expect("its supervisor starts it in vain", harness.DownMember{LastWords: broken, SinceDisaster: true}, false)
	start(120, false)
	expect("the recovery has started it", harness.DownMember{LastWords: broken}, true)
	exit(130, harness.EtcdExit{Words: broken})
	expect("it has exited again", harness.DownMember{LastWords: broken}, false)
	exit(140, harness.EtcdExit{Asked: true})
	expect("it was stopped", harness.DownMember{State: "it was stopped, and not started again"}, false)
	ev.Gone = map[string]time.Duration{"m1": 150}
	expect("its host is new", harness.DownMember{State: "it was never started"}, false)
}
