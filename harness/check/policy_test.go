package check_test

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// bounded is a policy of a backup a second. With backedUp it explains 1.1 s.
var bounded = check.LossWithinPolicy{Interval: time.Second}

// backedUp gives the honest drill a backup that took 100 ms and was kept 400 ms
// before the strike.
func backedUp(ev *harness.Evidence, b *book) { backups(backup("b1", 1500*time.Millisecond))(ev, b) }

func backup(name string, begun time.Duration) harness.Backup {
	return harness.Backup{Name: name, Host: "m1", Begun: begun, Took: 100 * time.Millisecond, Verified: true, Revision: lastOld}
}

// tight is a policy of an interval in which no long backup can be taken.
var tight = check.LossWithinPolicy{Interval: 300 * time.Millisecond}

func long(begun time.Duration) harness.Backup {
	b := backup("b1", begun)
	b.Took = 600 * time.Millisecond
	return b
}

// seen is a backup into which the drill looked for 500 ms after it was kept.
func seen(begun time.Duration) harness.Backup {
	b := backup("b1", begun)
	b.Snapshot, b.Verify, b.Upload, b.Status = 70*time.Millisecond, 10*time.Millisecond, 20*time.Millisecond, 500*time.Millisecond
	return b
}

// seenBefore is one as older versions took it, which looked into it first.
func seenBefore(begun time.Duration) harness.Backup {
	b := seen(begun)
	b.Took += b.Status
	return b
}

func backups(list ...harness.Backup) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Backups = slices.Clone(list) }
}

// begun is one backup, begun then.
func begun(at time.Duration) func(*harness.Evidence, *book) { return backups(backup("b1", at)) }

// beside is b1, begun at 0.85 s, and b2.
func beside(at time.Duration, alter func(*harness.Backup)) func(*harness.Evidence, *book) {
	other := backup("b2", at)
	alter(&other)
	return backups(backup("b1", 850*time.Millisecond), other)
}

// fetched are hosts that looked at b2.
func fetched(looks ...harness.FetchRecord) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		for _, f := range looks {
			f.Backup = "b2"
			ev.Fetches = append(ev.Fetches, f)
		}
	}
}

var (
	damaged = harness.FetchRecord{Host: "m1", Problem: "its checksum does not match"}
	brought = harness.FetchRecord{Host: "m2", Brought: true}
	skipped = harness.FetchRecord{Host: "m3"} // the procedure asked for an older one
)

// cutAt takes away all that the old history was acknowledged beyond a revision.
func cutAt(revision int64) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		for _, o := range b.ops {
			if o.Call < struckAt {
				delete(b.final, o.Effects[0].Key)
			}
		}
		for _, o := range b.ops {
			e := o.Effects[0]
			if o.Call >= struckAt || o.Revision > revision {
				continue
			}
			delete(b.final, e.Key)
			if !e.Delete {
				b.final[e.Key] = &harness.KeyState{Key: e.Key, Value: e.Value, ModRevision: o.Revision, CreateRevision: o.Revision, Version: 1, Lease: e.Lease}
			}
		}
	}
}

func unverified(b *harness.Backup) { b.Verified, b.Unverified = false, true }

// In the honest drill revision r was acknowledged at 0.201 s + (r-3) * 20 ms, and the
// last one, 72, at 1.901 s.
var policyCases = []judged{
	{bounded, "nothing lost", backedUp, harness.Held},
	{bounded, "no more lost than is explained", all(backedUp, cutAt(40)), harness.Held},
	{bounded, "an older backup than the newest came back", all(backedUp, cutAt(10)), harness.Violated},
	{bounded, "the job stopped", all(begun(500*time.Millisecond), cutAt(40)), harness.Violated},
	{bounded, "the job stopped, and nobody wrote", begun(500 * time.Millisecond), harness.Violated},
	{bounded, "as old as can be", begun(900 * time.Millisecond), harness.Held},
	{bounded, "older", begun(900*time.Millisecond - 1), harness.Violated},

	{bounded, "while another was taken that took longer than any", beside(1800*time.Millisecond, func(b *harness.Backup) { b.Took = time.Second }), harness.Held},
	{bounded, "while another had been taken no longer than others", beside(1920*time.Millisecond, func(b *harness.Backup) { b.Took = time.Second }), harness.Violated},
	{bounded, "while another hung", all(beside(1100*time.Millisecond, func(b *harness.Backup) { b.Took = time.Minute }), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Begun = 700 * time.Millisecond }), harness.Violated},
	{bounded, "one that failed took longest", beside(900*time.Millisecond, func(b *harness.Backup) { b.Verified, b.Took = false, time.Second }), harness.Violated},
	{bounded, "one before it took longest", all(beside(1000*time.Millisecond, func(*harness.Backup) {}), func(ev *harness.Evidence, _ *book) {
		ev.Backups[0].Took, ev.Backups[1].Begun = 200*time.Millisecond, 850*time.Millisecond
	}), harness.Held},

	{bounded, "the strike took time", all(begun(850*time.Millisecond), mark(harness.TookEffect, struckAt+100*time.Millisecond)), harness.Held},
	{bounded, "timers were late at another time", all(begun(850*time.Millisecond), func(ev *harness.Evidence, _ *book) {
		ev.Machine.StallWorst, ev.Machine.Stalls = 300*time.Millisecond, []harness.Stall{{At: 9 * time.Second, Late: 300 * time.Millisecond}}
	}), harness.Violated},
	{bounded, "timers were late before the strike", all(begun(850*time.Millisecond), func(ev *harness.Evidence, _ *book) {
		ev.Machine.StallWorst, ev.Machine.Stalls = 300*time.Millisecond, []harness.Stall{{At: 1900 * time.Millisecond, Late: 300 * time.Millisecond}}
	}), harness.Held},

	{bounded, "the newest was removed", beside(1500*time.Millisecond, func(b *harness.Backup) { b.Removed = 1900 * time.Millisecond }), harness.Violated},
	{bounded, "the newest was removed after the strike", beside(1500*time.Millisecond, func(b *harness.Backup) { b.Removed = 2100 * time.Millisecond }), harness.Held},
	{bounded, "the newest is damaged", all(beside(1500*time.Millisecond, unverified), fetched(damaged, skipped)), harness.Violated},
	{bounded, "the newest was damaged on one host only", all(beside(1500*time.Millisecond, unverified), fetched(damaged, brought)), harness.Held},

	{tight, "backups take longer than the interval", backups(long(1300 * time.Millisecond)), harness.Held},
	{tight, "and the newest is older for that", backups(long(900 * time.Millisecond)), harness.Inconclusive},
	{bounded, "what is in it was seen after it was kept", backups(seen(1300 * time.Millisecond)), harness.Held},
	{bounded, "it was late by as much as seeing that took", backups(seen(850 * time.Millisecond)), harness.Violated},
	{tight, "and it is older for that", backups(seen(1350 * time.Millisecond)), harness.Inconclusive},
	{tight, "seen before it was kept, by an older version", backups(seenBefore(850 * time.Millisecond)), harness.Inconclusive},
	{tight, "and older than that explains", backups(seenBefore(750 * time.Millisecond)), harness.Violated},
	{tight, "and it is older than even that explains", backups(long(700 * time.Millisecond)), harness.Violated},

	{check.LossWithinPolicy{}, "no backup interval", backedUp, harness.Inconclusive},
	{bounded, "nothing struck", all(backedUp, without(harness.Struck)), harness.Inconclusive},
	{bounded, "nothing restored", all(backedUp, inPlace), harness.Inconclusive},
	{bounded, "no cut", all(backedUp, found("g0/nobody", 9, 60)), harness.Inconclusive},
	{bounded, "no backup", backups(), harness.Inconclusive},
	{bounded, "only after the strike", begun(struckAt + 1), harness.Inconclusive},
	{bounded, "none kept", backups(harness.Backup{Name: "b1", Begun: time.Second, Problem: "no leader"}), harness.Inconclusive},
	{bounded, "none kept by the strike", begun(1950 * time.Millisecond), harness.Inconclusive},
	{bounded, "a second cluster took writes", all(backedUp, zombie, typed), harness.Inconclusive},

	{atSnapshot, "the newest is damaged", all(beside(1500*time.Millisecond, func(b *harness.Backup) { b.Revision-- }), fetched(damaged)), harness.Held},
	{atSnapshot, "the newest was damaged on one host only", all(beside(1500*time.Millisecond, func(b *harness.Backup) { b.Revision-- }), fetched(damaged, brought)), harness.Violated},
	{atSnapshot, "the newest was removed", beside(1500*time.Millisecond, func(b *harness.Backup) { b.Revision, b.Removed = lastOld-1, 1900*time.Millisecond }), harness.Held},
	{atSnapshot, "kept unverified, and nobody looked", beside(1500*time.Millisecond, unverified), harness.Inconclusive},
	{atSnapshot, "only damaged ones", all(func(ev *harness.Evidence, b *book) { backups(backup("b2", time.Second))(ev, b) }, fetched(damaged)), harness.Inconclusive},
	{atSnapshot, "kept unverified, and checked in the recovery", all(beside(1500*time.Millisecond, unverified), fetched(brought)), harness.Held},
	{atSnapshot, "the data match only a removed backup of the same run", backups(
		harness.Backup{Name: "b1", Run: 1, Verified: true, Revision: lastOld, Removed: time.Second},
		harness.Backup{Name: "b2", Run: 1, Verified: true, Revision: lastOld + 1},
	), harness.Violated},
}

// The bound is told with the loss, whatever the verdict.
func TestBoundIsReportedWithTheLoss(t *testing.T) {
	for _, c := range []struct {
		at   time.Duration
		want harness.Verdict
	}{{1500 * time.Millisecond, harness.Held}, {100 * time.Millisecond, harness.Violated}} {
		ev, b := honest()
		all(begun(c.at), cutAt(40))(ev, b)
		r := bounded.Judge(ev)
		if r.Verdict != c.want || r.Loss == nil || r.Loss.Bound != 1100*time.Millisecond || r.Loss.LostWrites != 32 || r.Loss.LostSpan != 940*time.Millisecond {
			t.Errorf("a backup begun at %v: got %s and %+v, want %s, a bound of 1.1s, and 32 lost writes in 940ms", c.at, r.Verdict, r.Loss, c.want)
		}
	}
}
