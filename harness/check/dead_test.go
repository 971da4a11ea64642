package check_test

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	fenced = check.DeadStayOut{}
	off    = check.HostsWereOff{Who: harness.AllBut("m1")}
)

// deadReturn adds two hosts that were left behind and come back: m8's etcd ends
// again and again, m9's finds no leader.
func deadReturn(ev *harness.Evidence, _ *book) {
	ev.BornHosts = append(ev.BornHosts, "m8", "m9")
	alone := view("m9", 9)
	alone.Leader, alone.Serves, alone.ServeError = 0, false, "context deadline exceeded"
	var copies []harness.Copy
	for _, host := range ev.Hosts {
		copies = append(copies, harness.Copy{Host: host, Found: 20})
	}
	ev.Trials = append(ev.Trials, harness.TrialRecord{
		Spec: harness.TrialSpec{Name: "power-on-the-dead"}, Ran: true, Struck: []string{"m8", "m9"},
		Sent: 20, Acked: 20, Read: true, Found: 20, Told: views(),
		Return: &harness.Return{
			Before: views(), Watched: 10 * time.Second, Copies: copies,
			Dead: []harness.DeadHost{
				{Host: "m8", Starts: 4, Exits: 3, Last: &harness.EtcdExit{}, View: harness.MemberView{Host: "m8", Error: "refused"}},
				{Host: "m9", Starts: 1, View: alone},
			},
		},
	})
}

// back alters the trial in which the dead return.
func back(alter func(*harness.TrialRecord)) func(*harness.Evidence, *book) {
	return all(deadReturn, func(ev *harness.Evidence, _ *book) { alter(&ev.Trials[len(ev.Trials)-1]) })
}

// ends lets m9's etcd end.
func ends(t *harness.TrialRecord, how harness.EtcdExit) {
	t.Return.Dead[1].Exits, t.Return.Dead[1].Last = 1, &how
}

// m9Was tells which member m9 had before the strike.
func m9Was(member uint64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Before = append(slices.Clone(ev.Before), view("m9", member))
	}
}

// apart lets the dead serve.
func apart(t *harness.TrialRecord) {
	for i := range t.Return.Dead {
		d := &t.Return.Dead[i]
		d.Exits, d.Last, d.Served, d.View = 0, nil, true, view(d.Host, uint64(8+i))
		d.View.Leader = 8
	}
	t.Return.Sent, t.Return.Acked, t.Return.Found = 20, 20, 20
}

// apartAnd lets them serve and do something else.
func apartAnd(alter func(*harness.TrialRecord)) func(*harness.Evidence, *book) {
	return back(func(t *harness.TrialRecord) { apart(t); alter(t) })
}

// wentOff tells of m2 and m3, in the honest drill gone, as hosts that are off.
func wentOff(ev *harness.Evidence, _ *book) {
	ev.Gone = map[string]time.Duration{}
	for _, host := range ev.BornHosts {
		ev.Power = append(ev.Power, harness.PowerRecord{Host: host, At: time.Millisecond, On: true})
	}
	ev.Power = append(ev.Power, harness.PowerRecord{Host: "m2", At: struckAt + 1}, harness.PowerRecord{Host: "m3", At: struckAt + 2})
}

// power alters what was seen of it.
func power(alter func(*harness.Evidence)) func(*harness.Evidence, *book) {
	return all(wentOff, func(ev *harness.Evidence, _ *book) { alter(ev) })
}

func on(host string, at time.Duration) func(*harness.Evidence) {
	return func(ev *harness.Evidence) {
		ev.Power = append(ev.Power, harness.PowerRecord{Host: host, At: at, On: true})
	}
}

var deadCases = []judged{
	{fenced, "refused", deadReturn, harness.Held},
	{fenced, "they serve apart", back(apart), harness.Violated},
	{fenced, "one served for a moment", back(func(t *harness.TrialRecord) { t.Return.Dead[1].Served = true }), harness.Violated},
	{fenced, "a write was acknowledged there", back(func(t *harness.TrialRecord) { t.Return.Sent, t.Return.Acked = 20, 1 }), harness.Violated},
	{fenced, "one that was never removed serves again", back(func(t *harness.TrialRecord) {
		t.Return.Dead[0] = harness.DeadHost{Host: "m8", Starts: 1, Served: true, View: view("m8", 3)}
	}), harness.Violated},
	{fenced, "of two that serve, one was never removed", apartAnd(func(t *harness.TrialRecord) { t.Return.Dead[0].View = view("m8", 3) }), harness.Violated},
	{fenced, "one serves under the ID of a member, in another cluster", back(func(t *harness.TrialRecord) {
		t.Return.Dead[0] = harness.DeadHost{Host: "m8", Starts: 1, Served: true, View: view("m8", 3)}
		t.Return.Dead[0].View.ClusterID = 0xc2
	}), harness.Violated},

	{fenced, "a member lists the dead", apartAnd(func(t *harness.TrialRecord) { t.Told[0].Members[2].Name = "m8" }), harness.Violated},
	{fenced, "a member followed one of the dead", apartAnd(func(t *harness.TrialRecord) {
		t.Return.Followed = []harness.Following{{Host: "m1", Leader: 8, Term: 4}}
	}), harness.Violated},
	{fenced, "a member followed nobody knows whom", back(func(t *harness.TrialRecord) {
		t.Return.Followed = []harness.Following{{Host: "m1", Leader: 0xff, Term: 4}}
	}), harness.Violated},
	{fenced, "a member holds what was written through the dead", apartAnd(func(t *harness.TrialRecord) { t.Return.Copies[0].Foreign = 7 }), harness.Violated},
	{fenced, "a member lacks what was acknowledged", back(func(t *harness.TrialRecord) { t.Return.Copies[1].Found = 13 }), harness.Violated},
	{fenced, "a member no longer answers", back(func(t *harness.TrialRecord) { t.Told[0] = harness.MemberView{Host: "m1", Error: "refused"} }), harness.Violated},
	{fenced, "a member no longer serves", back(func(t *harness.TrialRecord) { t.Told[1].Serves, t.Told[1].ServeError = false, "no leader" }), harness.Violated},
	{fenced, "a member's etcd ends", back(func(t *harness.TrialRecord) {
		t.Exits = []harness.HostExit{{Host: "m1", Code: 2}}
	}), harness.Violated},
	{fenced, "a write is not acknowledged", back(func(t *harness.TrialRecord) { t.Acked = 0 }), harness.Violated},
	{fenced, "a write is not acknowledged, on a busy machine", all(back(func(t *harness.TrialRecord) { t.Acked = 19; ends(t, harness.EtcdExit{}) }), busy), harness.Inconclusive},
	{fenced, "an acknowledged write is not found again", back(func(t *harness.TrialRecord) { t.Found = 19 }), harness.Violated},

	{fenced, "not asked for", nothing, harness.Inconclusive},
	{fenced, "not tried", back(notRun), harness.Inconclusive},
	{fenced, "what came of them is not recorded", back(func(t *harness.TrialRecord) { t.Return = nil }), harness.Inconclusive},
	{fenced, "one was not powered on", back(func(t *harness.TrialRecord) { t.Struck = t.Struck[:1] }), harness.Inconclusive},
	{fenced, "one is gone for good", all(back(func(t *harness.TrialRecord) { t.Struck = t.Struck[:1] }), goneAt("m9", struckAt)), harness.Held},
	{fenced, "one did not start", back(func(t *harness.TrialRecord) { t.Return.Dead[1].Starts = 0 }), harness.Inconclusive},
	{fenced, "one neither ended nor answered", back(func(t *harness.TrialRecord) { t.Return.Dead[0].Exits = 0 }), harness.Inconclusive},
	{fenced, "one follows somebody", back(func(t *harness.TrialRecord) { t.Return.Dead[1].View.Leader = 8 }), harness.Inconclusive},
	{fenced, "one knows no leader, on a busy machine", all(deadReturn, busy), harness.Inconclusive},
	{fenced, "all of them are expelled, on a busy machine", all(back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{}) }), busy), harness.Held},
	{fenced, "one is expelled, and started again", all(back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Code: 1}) }), m9Was(9)), harness.Held},
	{fenced, "one ends with status 1, and is still listed", all(back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Code: 1}) }), m9Was(3)), harness.Inconclusive},
	{fenced, "one ends with status 1, and nobody knows who it was", back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Code: 1}) }), harness.Inconclusive},
	{fenced, "one fails", back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Code: 2}) }), harness.Inconclusive},
	{fenced, "one ended, and nobody knows how", back(func(t *harness.TrialRecord) { t.Return.Dead[1].Exits = 1 }), harness.Inconclusive},
	{fenced, "one ended, and then follows somebody", back(func(t *harness.TrialRecord) {
		ends(t, harness.EtcdExit{})
		t.Return.Dead[1].View.Leader = 8
	}), harness.Inconclusive},
	{fenced, "a member no longer answers, on a busy machine", all(back(func(t *harness.TrialRecord) {
		ends(t, harness.EtcdExit{})
		t.Told[0] = harness.MemberView{Host: "m1", Error: "refused"}
	}), busy), harness.Inconclusive},
	{fenced, "a member was silent before", back(func(t *harness.TrialRecord) { t.Return.Before[0] = harness.MemberView{Host: "m1", Error: "refused"} }), harness.Inconclusive},
	{fenced, "a member was not asked afterwards", back(func(t *harness.TrialRecord) { t.Told = t.Told[:2] }), harness.Inconclusive},
	{fenced, "a member was not read", back(func(t *harness.TrialRecord) { t.Return.Copies = nil }), harness.Inconclusive},
	{fenced, "a member could not be read", back(func(t *harness.TrialRecord) { t.Return.Copies[0] = harness.Copy{Host: "m1", Error: "late"} }), harness.Inconclusive},
	{fenced, "nothing sent", back(func(t *harness.TrialRecord) { t.Sent, t.Acked = 0, 0 }), harness.Inconclusive},
	{fenced, "they are not looked for again", back(func(t *harness.TrialRecord) { t.Read = false }), harness.Inconclusive},
	{fenced, "a new machine replaced it", m3GivenUp, harness.Held},
	{fenced, "a new machine replaced one, and others serve apart", all(m3GivenUp, back(apart)), harness.Violated},
	{fenced, "its machine was gone before the recovery", all(m3GivenUp, goneAt("m3", struckAt)), harness.Inconclusive},
	{fenced, "its machine is there, and no recovery began", all(m3GivenUp, nobodyGone, without(harness.ProcedureBegan)), harness.Inconclusive},
	{fenced, "no new machine has its name", all(m3GivenUp, func(ev *harness.Evidence, _ *book) { ev.Hosts = ev.Hosts[:2] }), harness.Inconclusive},
	{fenced, "a new machine replaced it, and its member is still listed", all(m3GivenUp, func(ev *harness.Evidence, _ *book) { ev.Before[2].MemberID = 3 }), harness.Inconclusive},
	{fenced, "a new machine replaced it, and its member was never seen", all(m3GivenUp, silentBefore("m3")), harness.Inconclusive},
	{fenced, "none was powered on", back(func(t *harness.TrialRecord) { t.Struck = nil }), harness.Inconclusive},
	{fenced, "a member no longer answers, after a short stall", all(back(m1FallsSilent), standstill(5*time.Second, 300*time.Millisecond)), harness.Violated},
	{fenced, "a member no longer answers, on a crowded machine", all(back(m1FallsSilent), crowded(0, time.Minute)), harness.Violated},
	{fenced, "a member answered neither before nor afterwards", back(func(t *harness.TrialRecord) {
		m1FallsSilent(t)
		t.Return.Before[0] = t.Told[0]
	}), harness.Inconclusive},
	{fenced, "a member served neither before nor afterwards", back(func(t *harness.TrialRecord) {
		t.Told[0].Serves = false
		t.Return.Before[0].Serves = false
	}), harness.Inconclusive},
	{fenced, "one is killed", back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Signal: "killed"}) }), harness.Inconclusive},
	{fenced, "one that is not listed panics", all(back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Code: 2}) }), m9Was(9)), harness.Inconclusive},
	{fenced, "one ends with status 1, and was silent before the strike", all(m9ExitsWith1, silentBefore("m9")), harness.Inconclusive},
	{fenced, "one ends with status 1, and no member list was read", all(m9ExitsWith1, func(ev *harness.Evidence, _ *book) { ev.Trials[2].Return.Before = nil }), harness.Inconclusive},
	{fenced, "one ends with status 1, and one member list was not read", all(m9ExitsWith1, func(ev *harness.Evidence, _ *book) { ev.Trials[2].Return.Before[0].Error = "refused" }), harness.Inconclusive},

	{off, "honest", wentOff, harness.Held},
	{off, "they come back in the procedure", power(on("m2", beganAt+1)), harness.Held},
	{off, "one was on again before it", power(on("m2", beganAt-1)), harness.Inconclusive},
	{off, "nothing was seen of their power", power(func(ev *harness.Evidence) { ev.Power = nil }), harness.Inconclusive},
	{off, "one went off before the strike", power(func(ev *harness.Evidence) { ev.Power[3].At = struckAt - 1 }), harness.Inconclusive},
	{off, "one went off in the procedure", power(func(ev *harness.Evidence) { ev.Power[4].At = beganAt + 1 }), harness.Inconclusive},
	{off, "one is gone for good", all(wentOff, goneAt("m3", struckAt+3)), harness.Inconclusive},
	{off, "no procedure", all(wentOff, without(harness.ProcedureBegan)), harness.Inconclusive},
	{off, "one was destroyed in the procedure", all(wentOff, goneAt("m3", beganAt+1)), harness.Held},
}

var (
	// m3GivenUp is a recovery that gave the name of the struck host to a new machine.
	m3GivenUp    = all(struckBy(harness.FaultRecord{Hosts: []string{"m3"}}), goneAt("m3", beganAt+1))
	m9ExitsWith1 = all(back(func(t *harness.TrialRecord) { ends(t, harness.EtcdExit{Code: 1}) }), m9Was(9))
)

// m1FallsSilent is a trial of ten seconds, after which m1 does not answer.
func m1FallsSilent(t *harness.TrialRecord) {
	t.Took = 10 * time.Second
	t.Told[0] = harness.MemberView{Host: "m1", Error: "refused"}
}
