package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// keep drops the operations that do not suit.
func keep(suits func(*harness.Operation) bool) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		var kept []harness.Operation
		for _, o := range b.ops {
			if suits(&o) {
				kept = append(kept, o)
			}
		}
		b.ops = kept
	}
}

var (
	quorum   = check.QuorumWasLost{}
	acked    = check.WritesWereAcknowledged{}
	everyone = check.EtcdDied{Who: harness.Everyone}
	// unstarted is on m3 alone: the others started.
	unstarted = check.FailedToStart{Who: harness.Hosts("m3")}
	lost      = check.HostsWereLost{Who: harness.AllBut("m1")}
	laggard   = check.SurvivorWasBehind{Host: "m1"}
)

// bootedAndJoined makes the start of an empty m3 the only one. It had the ID 77, and ends with this one.
func bootedAndJoined(at time.Duration, id uint64) func(*harness.Evidence, *book) {
	return all(cameBack(2, harness.NoData, id), func(ev *harness.Evidence, _ *book) {
		ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementBooted, Hosts: []string{"m3"}}
		ev.Starts = ev.Starts[len(ev.Starts)-1:]
		ev.Starts[0].At = at
	})
}

// lags takes what m1 was read to hold back by so many revisions, each of which
// is a write that was acknowledged before.
func lags(revisions int64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Survivors[0].Revision = lastOld - revisions }
}

// readAs alters the read of what m1 held.
func readAs(alter func(*harness.SurvivorRead)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Survivors[0]) }
}

// beyond alters every operation that m1 lacks when it lags just enough.
func beyond(alter func(*harness.Operation)) func(*harness.Evidence, *book) {
	return all(lags(check.Behind), func(_ *harness.Evidence, b *book) {
		for i := range b.ops {
			if o := &b.ops[i]; o.Revision > lastOld-check.Behind && o.Call < struckAt {
				alter(o)
			}
		}
	})
}

func goneAt(host string, at time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Gone[host] = at }
}

var premiseCases = []judged{
	{check.MachineKeptUp{}, "it did", nothing, harness.Held},
	{check.MachineKeptUp{}, "it did not", func(ev *harness.Evidence, _ *book) { ev.Machine.GaveUp = "the machine was too busy" }, harness.Inconclusive},
	{check.EtcdWasObserved{}, "every start was seen", func(ev *harness.Evidence, _ *book) { ev.Starts = []harness.HostStart{{Host: "m1"}} }, harness.Held},
	{check.EtcdWasObserved{}, "one ran past the agent", func(ev *harness.Evidence, _ *book) {
		ev.Starts, ev.Unobserved = []harness.HostStart{{Host: "m1"}}, []string{"on m2 /opt/etcd runs"}
	}, harness.Inconclusive},
	{quorum, "honest", nothing, harness.Held},
	{quorum, "a booted machine rejoined by itself", bootedAndJoined(beganAt-1, 77), harness.Inconclusive},
	{quorum, "the recovery made a booted machine rejoin", bootedAndJoined(beganAt+1, 77), harness.Held},
	{quorum, "a booted machine rejoined, and a survivor is down", all(bootedAndJoined(beganAt-1, 77), silent("m1")), harness.Held},
	{quorum, "a booted machine has a new ID", bootedAndJoined(beganAt-1, 78), harness.Held},
	{quorum, "not seen", without(harness.QuorumLost), harness.Inconclusive},
	{quorum, "nothing struck", without(harness.Struck), harness.Inconclusive},
	{quorum, "before the strike", mark(harness.QuorumLost, time.Second), harness.Inconclusive},
	{quorum, "after the procedure began", mark(harness.QuorumLost, beganAt+1), harness.Inconclusive},
	{quorum, "the procedure never began", without(harness.ProcedureBegan), harness.Held},

	{acked, "honest", nothing, harness.Held},
	{acked, "nothing struck", without(harness.Struck), harness.Inconclusive},
	{acked, "a writer was silent", keep(func(o *harness.Operation) bool { return o.Client != "writer-1" }), harness.Inconclusive},
	{acked, "no probe", keep(func(o *harness.Operation) bool { return o.Kind != harness.ProbeOp }), harness.Inconclusive},
	{acked, "no writer", func(ev *harness.Evidence, b *book) {
		ev.Writers = 0
		keep(func(o *harness.Operation) bool { return o.Kind != harness.WriteOp })(ev, b)
	}, harness.Inconclusive},
	{acked, "nine of one writer", few("writer-1", 9), harness.Inconclusive},
	{acked, "ten of one writer", few("writer-1", 10), harness.Held},
	{acked, "nine probes", few("probe", 9), harness.Inconclusive},
	{acked, "all of one writer unknown", each("writer-1", func(o *harness.Operation) { o.Outcome = harness.Unknown }), harness.Inconclusive},
	{acked, "acknowledged after the strike only", mark(harness.Struck, 100*time.Millisecond), harness.Inconclusive},

	{everyone, "honest", nothing, harness.Held},
	{everyone, "one did not", func(ev *harness.Evidence, _ *book) { ev.Exits = ev.Exits[:2] }, harness.Inconclusive},
	{check.EtcdDied{Who: harness.Hosts("m1", "m2")}, "one did not, and need not", func(ev *harness.Evidence, _ *book) { ev.Exits = ev.Exits[:2] }, harness.Held},
	{everyone, "one was asked to", func(ev *harness.Evidence, _ *book) { ev.Exits[1].Asked = true }, harness.Inconclusive},
	{everyone, "one had ended before", func(ev *harness.Evidence, _ *book) { ev.Exits[0].At = struckAt - 1 }, harness.Inconclusive},
	{everyone, "nothing struck", without(harness.Struck), harness.Inconclusive},
	{check.EtcdDied{Who: harness.Hosts("m9")}, "no such host", nothing, harness.Inconclusive},
	{check.EtcdDied{Who: harness.Leader}, "who led is not known", nothing, harness.Inconclusive},
	{check.EtcdDied{}, "nobody is meant", nothing, harness.Inconclusive},

	{unstarted, "honest", endsAgain, harness.Held},
	{unstarted, "it ended once", nothing, harness.Inconclusive},
	{unstarted, "once in the procedure", all(endsAgain, func(ev *harness.Evidence, _ *book) { ev.Exits[2].At = beganAt + 1 }), harness.Inconclusive},
	{unstarted, "it served after all", all(endsAgain, mark(harness.Booted, beganAt-1)), harness.Inconclusive},
	{unstarted, "it served in the end", all(endsAgain, mark(harness.Booted, endedAt)), harness.Held},
	{unstarted, "no procedure", without(harness.ProcedureBegan), harness.Inconclusive},

	{lost, "honest", nothing, harness.Held},
	{lost, "one is there", func(ev *harness.Evidence, _ *book) { delete(ev.Gone, "m3") }, harness.Inconclusive},
	{lost, "one was gone before", goneAt("m2", struckAt-1), harness.Inconclusive},
	{lost, "one went in the procedure", goneAt("m2", beganAt+1), harness.Inconclusive},

	{laggard, "as far behind as it must be", lags(check.Behind), harness.Held},
	{laggard, "not quite", lags(check.Behind - 1), harness.Inconclusive},
	{laggard, "it has everything", nothing, harness.Inconclusive},
	{laggard, "the greatest of several reads counts", all(lags(30), readAgain(lastOld)), harness.Inconclusive},
	{laggard, "it knew a leader", all(lags(30), readAs(func(r *harness.SurvivorRead) { r.HasLeader = true })), harness.Inconclusive},
	{laggard, "another was read", all(lags(30), readAs(func(r *harness.SurvivorRead) { r.Host = "m2" })), harness.Inconclusive},
	{laggard, "nobody was read", func(ev *harness.Evidence, _ *book) { ev.Survivors = nil }, harness.Inconclusive},
	{laggard, "it was read before they were acknowledged", all(lags(30), readAs(func(r *harness.SurvivorRead) { r.At = time.Second })), harness.Inconclusive},
	{laggard, "they were not acknowledged", beyond(func(o *harness.Operation) { o.Outcome = harness.Unknown }), harness.Inconclusive},
	{laggard, "they were of leases", beyond(func(o *harness.Operation) { o.Kind = harness.LeaseOp }), harness.Inconclusive},
}

// readAgain reads m1 once more.
func readAgain(revision int64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Survivors = append(ev.Survivors, harness.SurvivorRead{Host: "m1", At: beganAt, Revision: revision})
	}
}

// endsAgain lets m3's etcd end a second time.
func endsAgain(ev *harness.Evidence, _ *book) {
	ev.Exits = append(ev.Exits, harness.HostExit{Host: "m3", At: struckAt + 2*time.Millisecond, Code: 1})
}

// few leaves a client's first n operations in the old history.
func few(client string, n int) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		count := 0
		keep(func(o *harness.Operation) bool {
			if o.Client == client && o.Call < struckAt {
				count++
				return count <= n
			}
			return true
		})(ev, b)
	}
}

// each alters every operation of a client.
func each(client string, alter func(*harness.Operation)) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		for i := range b.ops {
			if b.ops[i].Client == client {
				alter(&b.ops[i])
			}
		}
	}
}
