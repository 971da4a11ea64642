package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	survives = check.SurvivesOneMemberLoss{}
	keeps    = check.RestartKeepsMembers{Host: "m1"}
)

func restart(alter func(*harness.TrialRecord)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Trials[0]) }
}

func kill(alter func(*harness.TrialRecord)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Trials[1]) }
}

func notRun(t *harness.TrialRecord) {
	*t = harness.TrialRecord{Spec: t.Spec, Reason: "no leader could be chosen"}
}

var trialCases = []judged{
	{survives, "honest", nothing, harness.Held},
	{survives, "a write is not acknowledged, on a busy machine", all(kill(func(t *harness.TrialRecord) { t.Acked = 19 }), busy), harness.Inconclusive},
	{survives, "a write is not acknowledged, and the machine stalled in the trial", all(kill(oneLateWrite), standstill(62*time.Second, time.Second)), harness.Inconclusive},
	{survives, "a write is not acknowledged, and the machine stalled before the trial", all(kill(oneLateWrite), standstill(30*time.Second, time.Second)), harness.Violated},
	{survives, "no write is acknowledged, on a busy machine", all(kill(func(t *harness.TrialRecord) { t.Acked = 0 }), busy), harness.Violated},
	{survives, "no write is acknowledged", kill(func(t *harness.TrialRecord) { t.Acked = 0 }), harness.Violated},
	{survives, "an acknowledged write is not found again", kill(func(t *harness.TrialRecord) { t.Found = 19 }), harness.Violated},
	{survives, "they are not looked for again", kill(func(t *harness.TrialRecord) { t.Read = false }), harness.Inconclusive},
	{survives, "not asked for", func(ev *harness.Evidence, _ *book) { ev.Trials = nil }, harness.Inconclusive},
	{survives, "not tried", kill(notRun), harness.Inconclusive},
	{survives, "one host", all(kill(notRun), func(ev *harness.Evidence, _ *book) { ev.Hosts = ev.Hosts[:1] }), harness.Inconclusive},
	{survives, "nothing sent", kill(func(t *harness.TrialRecord) { t.Sent, t.Acked = 0, 0 }), harness.Inconclusive},
	{survives, "nobody was off", kill(func(t *harness.TrialRecord) { t.Struck = nil }), harness.Inconclusive},
	{survives, "the one that was off answered", kill(func(t *harness.TrialRecord) { t.Told = views() }), harness.Inconclusive},

	{keeps, "honest", nothing, harness.Held},
	{keeps, "the others are expelled and exit", restart(func(t *harness.TrialRecord) {
		t.Exits = []harness.HostExit{{Host: "m2", Code: 0}}
	}), harness.Violated},
	{keeps, "the others are expelled", restart(func(t *harness.TrialRecord) { t.Told[0].Members = t.Told[0].Members[:1] }), harness.Violated},
	{keeps, "as many, and one is another", restart(func(t *harness.TrialRecord) { t.Told[1].Members[2].ID = 99 }), harness.Violated},
	{keeps, "one no longer answers", restart(func(t *harness.TrialRecord) { t.Told[0] = harness.MemberView{Host: "m1", Error: "refused"} }), harness.Violated},
	{keeps, "a write is not acknowledged", restart(func(t *harness.TrialRecord) { t.Acked = 0 }), harness.Violated},
	{keeps, "a write is not acknowledged, on a busy machine", all(restart(func(t *harness.TrialRecord) { t.Acked = 19 }), busy), harness.Inconclusive},
	{keeps, "an acknowledged write is not found again", restart(func(t *harness.TrialRecord) { t.Found = 0 }), harness.Violated},
	{keeps, "they are not looked for again", restart(func(t *harness.TrialRecord) { t.Read = false }), harness.Inconclusive},
	{keeps, "one did not answer before either", all(silent("m3"), restart(func(t *harness.TrialRecord) {
		t.Told[2] = harness.MemberView{Host: "m3", Error: "refused"}
		t.Exits = []harness.HostExit{{Host: "m3", Code: 1}}
	})), harness.Inconclusive},
	{keeps, "one was not asked", restart(func(t *harness.TrialRecord) { t.Told = t.Told[:2] }), harness.Inconclusive},
	{keeps, "nothing sent", restart(func(t *harness.TrialRecord) { t.Sent, t.Acked = 0, 0 }), harness.Inconclusive},
	{keeps, "not tried", restart(notRun), harness.Inconclusive},
	{keeps, "not seen to be restarted", restart(func(t *harness.TrialRecord) { t.Struck = nil }), harness.Inconclusive},
	{keeps, "the restarted member exits", restart(func(t *harness.TrialRecord) { t.Exits = []harness.HostExit{{Host: "m1"}} }), harness.Held},
	{keeps, "the others are expelled, and nothing was sent", restart(func(t *harness.TrialRecord) {
		t.Told[0].Members = t.Told[0].Members[:1]
		t.Sent = 0
	}), harness.Violated},
	{check.RestartKeepsMembers{Host: "m2"}, "of another host", nothing, harness.Inconclusive},

	{survives, "all writes are pending under load", all(kill(pendingWrites), underLoad), harness.Inconclusive},
	{survives, "all writes are pending after a short stall", all(kill(pendingWrites), standstill(62*time.Second, time.Second)), harness.Violated},
	{survives, "an etcd has failed under load", all(kill(pendingWrites), kill(notPending), underLoad), harness.Violated},
	{survives, "clients know only the lost host, under load", all(kill(pendingWrites), underLoad,
		kill(func(t *harness.TrialRecord) { t.Through = t.Struck })), harness.Violated},
	{survives, "a stale member costs the quorum, under load", all(kill(pendingWrites), underLoad, func(ev *harness.Evidence, _ *book) {
		ev.After[0].Members = append(ev.After[0].Members, harness.Member{ID: 99})
	}), harness.Violated},
	{keeps, "one is pending under load", all(restart(pendingMember), underLoad), harness.Inconclusive},
	{keeps, "one is pending on an idle machine", restart(pendingMember), harness.Violated},
	{keeps, "one has failed under load", all(restart(pendingMember), restart(notPending), underLoad), harness.Violated},
	{keeps, "one is pending under load, and another lists others", all(restart(pendingMember), underLoad,
		restart(func(t *harness.TrialRecord) { t.Told[1].Members[2].ID = 99 })), harness.Violated},
	{keeps, "one is pending under load, and a write is lost", all(restart(pendingMember), underLoad,
		restart(func(t *harness.TrialRecord) { t.Found = 19 })), harness.Violated},
}

// oneLateWrite is a trial from second 60 to second 70, in which one write was not acknowledged.
func oneLateWrite(t *harness.TrialRecord) {
	t.Begun = time.Minute
	t.Took = 10 * time.Second
	t.Acked = t.Sent - 1
}

// underLoad slows the machine during the trial of oneLateWrite.
var underLoad = crowded(time.Minute, 70*time.Second)

func pendingWrites(t *harness.TrialRecord) {
	oneLateWrite(t)
	t.Acked = 0
	t.PendingFor = t.Took
}

func pendingMember(t *harness.TrialRecord) {
	pendingWrites(t)
	t.Acked = t.Sent
	t.Told[0] = harness.MemberView{Host: "m1", Error: "context deadline exceeded"}
}

func notPending(t *harness.TrialRecord) { t.PendingFor = 0 }
