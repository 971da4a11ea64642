package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	completed = check.ProcedureCompleted{}
	restored  = check.ServiceRestored{}
)

// record replaces how the procedure ended.
func record(r harness.ProcedureRecord) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Procedure = r }
}

// after alters a client's operations since the procedure ended.
func after(client string, alter func(n int, o *harness.Operation)) func(*harness.Evidence, *book) {
	n := 0
	return each(client, func(o *harness.Operation) {
		if o.Call >= endedAt {
			n++
			alter(n, o)
		}
	})
}

// twice has one writer acknowledged two times only after the procedure.
func twice() func(*harness.Evidence, *book) {
	return after("writer-1", func(n int, o *harness.Operation) { o.Effective = n <= 2 })
}

// paused makes it a game day that stood still once.
func paused(from, to time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.GameDay = &harness.GameDayRecord{Pauses: []harness.PauseRecord{{From: from, To: to}}}
	}
}

func interrupted(i harness.InterruptionRecord) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Interruption = &i }
}

// busy makes the machine too busy for figures, in evidence without the times of its stalls.
func busy(ev *harness.Evidence, _ *book) { ev.Machine.Unfit = "the machine was too busy" }

// standstill makes the machine too busy for figures, by a timer that was late by so much.
func standstill(at, late time.Duration) func(*harness.Evidence, *book) {
	return all(busy, func(ev *harness.Evidence, _ *book) {
		ev.Machine.StallWorst, ev.Machine.Stalls = late, []harness.Stall{{At: at, Late: late}}
	})
}

// crowded lets every computation between two moments take 19 times as long, which is just short of starvation.
func crowded(from, to time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Machine.Stalls = []harness.Stall{}
		ev.Machine.BusyPeriods = []harness.BusyPeriod{{From: from, To: to, Slowdown: 19}}
	}
}

var procedureCases = []judged{
	{completed, "honest", nothing, harness.Held},
	{completed, "refused", record(harness.ProcedureRecord{Refused: "step 1: m1 is not there"}), harness.Violated},
	{completed, "failed", record(harness.ProcedureRecord{Failed: "step 2 exited with status 1"}), harness.Violated},
	{completed, "too late", record(harness.ProcedureRecord{Completed: true, Within: time.Second}), harness.Violated},
	{completed, "in time, but for pauses of a game day", all(record(harness.ProcedureRecord{Completed: true, Within: time.Second}), paused(beganAt+100*time.Millisecond, beganAt+800*time.Millisecond)), harness.Held},
	{completed, "too late, and paused before it began", all(record(harness.ProcedureRecord{Completed: true, Within: time.Second}), paused(0, beganAt)), harness.Violated},
	{completed, "not done in time, on a machine that stood still for half of it", all(record(harness.ProcedureRecord{Failed: "step 2", TimedOut: true, Within: 1500 * time.Millisecond}), standstill(beganAt+time.Second, 800*time.Millisecond)), harness.Inconclusive},
	{completed, "not done in time, on a machine that stood still for less", all(record(harness.ProcedureRecord{Failed: "step 2", TimedOut: true, Within: 1500 * time.Millisecond}), standstill(beganAt+time.Second, 700*time.Millisecond)), harness.Violated},
	{completed, "failed, on a machine that stood still for half of its time", all(record(harness.ProcedureRecord{Failed: "step 2", Within: 1500 * time.Millisecond}), standstill(beganAt+time.Second, 800*time.Millisecond)), harness.Violated},
	{completed, "too late, on a machine that stood still for half of it", all(record(harness.ProcedureRecord{Completed: true, Within: time.Second}), standstill(beganAt+time.Second, 600*time.Millisecond)), harness.Inconclusive},
	{completed, "too late by more than the machine stood still", all(record(harness.ProcedureRecord{Completed: true, Within: 500 * time.Millisecond}), standstill(beganAt+time.Second, 300*time.Millisecond)), harness.Violated},
	{completed, "too late on a crowded machine", all(record(harness.ProcedureRecord{Completed: true, Within: time.Second}), crowded(beganAt, endedAt)), harness.Violated},
	{completed, "not done in time on a crowded machine", all(record(harness.ProcedureRecord{Failed: "step 2", TimedOut: true, Within: time.Second}), crowded(beganAt, endedAt)), harness.Violated},
	{completed, "interrupted", interrupted(harness.InterruptionRecord{Step: 1, At: beganAt}), harness.Held},
	{completed, "it ended before its interruption", interrupted(harness.InterruptionRecord{Step: 40}), harness.Inconclusive},
	{completed, "it failed before its interruption", all(record(harness.ProcedureRecord{Failed: "step 2"}), interrupted(harness.InterruptionRecord{Step: 40})), harness.Violated},
	{completed, "the step ended before its interruption", interrupted(harness.InterruptionRecord{Step: 1, After: time.Second, At: beganAt, Late: true}), harness.Inconclusive},
	{check.ProcedureRefused{}, "it refused before its interruption", all(record(harness.ProcedureRecord{Refused: "no backup"}), interrupted(harness.InterruptionRecord{Step: 40})), harness.Inconclusive},
	{completed, "a step exited with an error", func(ev *harness.Evidence, _ *book) { ev.Steps[1].Output.ExitCode = 4 }, harness.Violated},
	{completed, "no step", func(ev *harness.Evidence, _ *book) { ev.Steps = nil }, harness.Inconclusive},
	{completed, "never began", without(harness.ProcedureBegan), harness.Inconclusive},
	{completed, "how it ended is not known", record(harness.ProcedureRecord{}), harness.Inconclusive},
	{completed, "it ended before it began again", interrupted(harness.InterruptionRecord{Step: 1, At: beganAt, Again: trafficEnd}), harness.Inconclusive},
	{completed, "it had no deadline", all(record(harness.ProcedureRecord{Completed: true}), standstill(endedAt, 2*time.Second)), harness.Held},
	{completed, "failed after its deadline, on a machine that stood still", all(record(harness.ProcedureRecord{Failed: "step 2", Within: time.Second}), standstill(endedAt, time.Second)), harness.Violated},
	{completed, "too late, with a long stall at an unknown time", all(record(harness.ProcedureRecord{Completed: true, Within: time.Second}), busy, late(time.Second, time.Second, 0)), harness.Inconclusive},
	{completed, "not done in time, and a stall followed", all(record(harness.ProcedureRecord{Failed: "step 2", TimedOut: true, Within: time.Second}), standstill(endedAt+900*time.Millisecond, 800*time.Millisecond)), harness.Violated},

	{restored, "honest", nothing, harness.Held},
	{restored, "three of a writer", after("writer-1", func(n int, o *harness.Operation) { o.Effective = n <= 3 }), harness.Held},
	{restored, "two of a writer", twice(), harness.Violated},
	{restored, "two of a writer, on a machine that stood still", all(twice(), standstill(endedAt+2*time.Second, time.Second)), harness.Inconclusive},
	{restored, "two of a writer, on a machine that was busy but did not stand still", all(twice(), standstill(endedAt+2*time.Second, 900*time.Millisecond)), harness.Violated},
	{restored, "two of a writer, on a machine that had stood still before", all(twice(), standstill(endedAt-1500*time.Millisecond, time.Second)), harness.Violated},
	{restored, "a writer is without answers, on a machine that stood still", all(after("writer-0", func(_ int, o *harness.Operation) { o.Outcome = harness.Unknown }), standstill(endedAt+2*time.Second, time.Second)), harness.Violated},
	{restored, "a writer is without answers", after("writer-0", func(_ int, o *harness.Operation) { o.Outcome = harness.Unknown }), harness.Violated},
	{restored, "a writer is served by the cluster that was replaced", after("writer-0", func(_ int, o *harness.Operation) { o.ClusterID = 0xdead }), harness.Violated},
	{restored, "a writer sent nothing, at a low rate", keep(func(o *harness.Operation) bool { return o.Client != "writer-1" || o.Call < endedAt }), harness.Inconclusive},
	{restored, "a writer sent nothing, and it never was calm", all(keep(func(o *harness.Operation) bool { return o.Client != "writer-1" || o.Call < endedAt }), without(harness.Settled)), harness.Violated},
	{restored, "it never was calm", without(harness.Settled), harness.Violated},
	{restored, "it never was calm, on a busy machine", all(without(harness.Settled), busy), harness.Inconclusive},
	{restored, "a writer is without answers, on a busy machine", all(after("writer-0", func(_ int, o *harness.Operation) { o.Outcome = harness.Unknown }), all(without(harness.Settled), busy)), harness.Violated},
	{restored, "it never was calm, and the machine stood still meanwhile", all(without(harness.Settled), standstill(endedAt+2*time.Second, time.Second)), harness.Inconclusive},
	{restored, "it never was calm, and the machine had stood still before", all(without(harness.Settled), standstill(time.Second, time.Second)), harness.Violated},
	{restored, "it was calm before the end only", mark(harness.Settled, beganAt), harness.Violated},
	{restored, "a writer never wrote", keep(func(o *harness.Operation) bool { return o.Client != "writer-1" }), harness.Inconclusive},
	{restored, "the procedure never ended", without(harness.ProcedureEnded), harness.Inconclusive},
	{restored, "no member answered in the end", func(ev *harness.Evidence, _ *book) { ev.After = nil }, harness.Inconclusive},
	{restored, "the traffic never ended", without(harness.TrafficEnded), harness.Inconclusive},
	{restored, "there was no writer", all(keep(func(o *harness.Operation) bool { return o.Kind != harness.WriteOp }), func(ev *harness.Evidence, _ *book) { ev.Writers = 0 }), harness.Inconclusive},
	{restored, "it was calm on a busy machine", busy, harness.Held},
	{restored, "it never was calm, on a crowded machine", all(without(harness.Settled), crowded(0, trafficEnd)), harness.Violated},
	{restored, "it never was calm, with a short stall", all(without(harness.Settled), standstill(endedAt+time.Second, 300*time.Millisecond)), harness.Violated},
}
