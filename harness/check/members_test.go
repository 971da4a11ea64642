package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	members = check.MembersAre{Who: harness.Everyone}
	kept    = check.ClusterID{Kept: true}
	anew    = check.ClusterID{}
	alarms  = check.NoAlarms{}
	serving = check.EveryMemberServes{}
	another = check.MemberReplaced{Host: "m3"}
	removed = check.MemberReplaced{Host: "m3", Elsewhere: true}

	oldIDGone = check.MemberReplaced{Host: "m3", Elsewhere: true, UnlessRestored: true}
)

// keptItsID has m3 run under its old ID. The history is replaced only if restored is true.
func keptItsID(restored bool) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Before[2].MemberID = 3
		delete(ev.Marks, harness.HistoryReplaced)
		if restored {
			ev.Marks[harness.HistoryReplaced] = ev.Marks[harness.ProcedureBegan]
		}
	}
}

func clusters(ids ...uint64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		for i, id := range ids {
			ev.After[i].ClusterID = id
		}
	}
}

// tooLate has m2's answer not come in time.
func tooLate(ev *harness.Evidence, _ *book) {
	ev.After[1] = harness.MemberView{Host: "m2", Error: "context deadline exceeded", TimedOut: true}
}

var memberCases = []judged{
	{members, "honest", nothing, harness.Held},
	{members, "one too many", told(func(v *harness.MemberView) { v.Members = append(v.Members, harness.Member{ID: 4, Name: "m4"}) }), harness.Violated},
	{members, "one is another", told(func(v *harness.MemberView) { v.Members[0].Name = "m9" }), harness.Violated},
	{members, "one never started", told(func(v *harness.MemberView) { v.Members[1].Name = "" }), harness.Violated},
	{members, "one is a learner", told(func(v *harness.MemberView) { v.Members[1].Learner = true }), harness.Violated},
	{another, "honest", nothing, harness.Held},
	{another, "the old one is still listed", func(ev *harness.Evidence, _ *book) {
		ev.After[0].Members = append(ev.After[0].Members, harness.Member{ID: 33, Name: "m3"})
	}, harness.Violated},
	{another, "it is the old one", func(ev *harness.Evidence, _ *book) { ev.Before[2].MemberID = 3 }, harness.Violated},
	{another, "nobody has its name", told(func(v *harness.MemberView) { v.Members = v.Members[:2] }), harness.Violated},
	{another, "who was there before is not known", func(ev *harness.Evidence, _ *book) { ev.Before[2].Error = "refused" }, harness.Inconclusive},
	{another, "one is silent", silent("m2"), harness.Inconclusive},
	{another, "it reported no ID before", func(ev *harness.Evidence, _ *book) { ev.Before[2].MemberID = 0 }, harness.Inconclusive},
	{oldIDGone, "only the member was restored", keptItsID(false), harness.Violated},
	{oldIDGone, "its host was unreachable", all(keptItsID(false), func(ev *harness.Evidence, _ *book) {
		ev.Complication = &harness.ComplicationRecord{Name: harness.HostUnreachable, Host: "m3", Absent: true}
	}), harness.Held},
	{oldIDGone, "the whole cluster was restored", keptItsID(true), harness.Held},
	{removed, "the whole cluster was restored with the old IDs", keptItsID(true), harness.Violated},
	{removed, "nobody has its name", told(func(v *harness.MemberView) { v.Members = v.Members[:2] }), harness.Held},
	{removed, "the old one is still listed", func(ev *harness.Evidence, _ *book) {
		ev.After[0].Members = append(ev.After[0].Members, harness.Member{ID: 33, Name: "m3"})
	}, harness.Violated},

	{members, "one was lost and never replaced", func(ev *harness.Evidence, _ *book) {
		ev.Hosts, ev.After = ev.Hosts[:2], ev.After[:2]
		for i := range ev.After {
			ev.After[i].Members = ev.After[i].Members[:2]
		}
	}, harness.Violated},
	{check.MembersAre{Who: harness.Hosts("m1", "m2")}, "one was lost, and is not to be replaced", func(ev *harness.Evidence, _ *book) {
		ev.Hosts, ev.After = ev.Hosts[:2], ev.After[:2]
		for i := range ev.After {
			ev.After[i].Members = ev.After[i].Members[:2]
		}
	}, harness.Held},
	{members, "one is silent", silent("m2"), harness.Inconclusive},
	{members, "one is silent and another wrong", all(silent("m2"), told(func(v *harness.MemberView) { v.Members = v.Members[:2] })), harness.Violated},
	{check.MembersAre{Who: harness.Leader}, "who leads is not known", nothing, harness.Inconclusive},
	{check.MembersAre{Who: harness.AllBut("m3")}, "one too many by the procedure", nothing, harness.Violated},
	{check.MembersAre{Who: harness.AllBut("m3")}, "who should not be a member need not answer", all(silent("m3"), func(ev *harness.Evidence, _ *book) {
		for i := range ev.After[:2] {
			ev.After[i].Members = ev.After[i].Members[:2]
		}
	}), harness.Held},

	{kept, "honest", nothing, harness.Held},
	{kept, "a new one", clusters(0xc2, 0xc2, 0xc2), harness.Violated},
	{kept, "one is silent", silent("m1"), harness.Inconclusive},
	{kept, "not known before", func(ev *harness.Evidence, _ *book) { ev.Before = nil }, harness.Inconclusive},
	{kept, "two before", func(ev *harness.Evidence, _ *book) { ev.Before[1].ClusterID = 0xc9 }, harness.Inconclusive},
	{kept, "one was silent before", func(ev *harness.Evidence, _ *book) { ev.Before[2] = harness.MemberView{Host: "m3", Error: "refused"} }, harness.Held},
	{anew, "a new one", clusters(0xc2, 0xc2, 0xc2), harness.Held},
	{anew, "the old one", nothing, harness.Violated},
	{anew, "two new ones", clusters(0xc2, 0xc3, 0xc2), harness.Violated},
	{anew, "none told", clusters(0xc2, 0xc2, 0), harness.Inconclusive},

	{alarms, "honest", nothing, harness.Held},
	{alarms, "one", told(func(v *harness.MemberView) { v.Alarms = []string{"NOSPACE of 3"} }), harness.Violated},
	{alarms, "one of before", all(told(func(v *harness.MemberView) { v.Alarms = []string{"NOSPACE of 3"} }), func(ev *harness.Evidence, _ *book) {
		ev.Before[0].Alarms = []string{"NOSPACE of 3"}
	}), harness.Violated},
	{alarms, "one of a member that is no more", told(func(v *harness.MemberView) { v.Alarms = []string{"NOSPACE of 21"} }), harness.Violated},
	{alarms, "one that tells of no member", told(func(v *harness.MemberView) { v.Alarms = []string{"etcdserver: out of order"} }), harness.Violated},
	{alarms, "one is silent", silent("m1"), harness.Inconclusive},
	{alarms, "one of a member that has stayed", told(func(v *harness.MemberView) { v.Alarms = []string{"NOSPACE of 1"} }), harness.Violated},

	{serving, "honest", nothing, harness.Held},
	{serving, "one does not", told(func(v *harness.MemberView) { v.Serves, v.ServeError = false, "no leader" }), harness.Violated},
	{serving, "one does not answer", silent("m2"), harness.Violated},
	{serving, "one was not in time, on a machine that stood still", all(tooLate, standstill(trafficEnd+time.Second, time.Second)), harness.Inconclusive},
	{serving, "one was not in time, on a machine that was busy but did not stand still", all(tooLate, standstill(trafficEnd+time.Second, 900*time.Millisecond)), harness.Violated},
	{serving, "one was not in time, on a machine that had stood still before", all(tooLate, standstill(trafficEnd-2*time.Second, time.Second)), harness.Violated},
	{serving, "one refuses, on a machine that stood still", all(silent("m2"), standstill(trafficEnd+time.Second, time.Second)), harness.Violated},
	{serving, "one was not in time and another does not serve, on a machine that stood still", all(tooLate, all(standstill(trafficEnd+time.Second, time.Second), told(func(v *harness.MemberView) { v.Serves, v.ServeError = false, "no leader" }))), harness.Violated},
	{serving, "one was not asked", unasked("m2"), harness.Inconclusive},
	{serving, "the only one that answers has no quorum", all(silent("m2"), told(func(v *harness.MemberView) { v.Error = "no member list" }), func(ev *harness.Evidence, _ *book) { ev.After[0].Serves = false }), harness.Violated},
	{serving, "no host is left", noHosts, harness.Inconclusive},
	{serving, "none was asked", nobodyAskedAfter, harness.Inconclusive},
	{check.MemberReplaced{Host: "m2"}, "it is not the last in the lists", nothing, harness.Held},
	{check.MembersAre{Who: harness.AllBut("m1", "m2", "m3")}, "nobody is expected", nothing, harness.Inconclusive},
}
