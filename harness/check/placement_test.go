package check_test

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// In each case the old history goes on beyond the cut, where the held watcher receives nothing.
func TestUnseenWritesBeyondTheCut(t *testing.T) {
	const kept, created = "g0/stock/k0", "g1/writer-0/k0" // the first has the revision lastOld
	put := func(key string, guard int64) harness.Effect {
		return harness.Effect{Key: key, Value: uint64(guard) + 1, Guarded: true, Guard: guard}
	}
	deletion := harness.Effect{Key: kept, Delete: true, Guarded: true, Guard: lastOld}
	unknown := func(effects ...harness.Effect) harness.Operation {
		return harness.Operation{Error: "deadline exceeded", Effects: effects}
	}
	failed := func(revision int64, effects ...harness.Effect) harness.Operation {
		return harness.Operation{Outcome: harness.Acked, Revision: revision, ClusterID: bornID, MemberID: 2, Term: 2, Effects: effects}
	}
	succeeded := func(revision int64, e harness.Effect) harness.Operation {
		o := failed(revision, e)
		o.Effective = true
		return o
	}
	absent := func(revision int64) harness.Operation {
		o := failed(revision)
		o.Kind, o.Read = harness.ReadOp, &harness.Read{Key: kept}
		return o
	}
	type ops = []harness.Operation
	for _, c := range []struct {
		name string
		ops  ops
		want harness.Verdict
	}{
		{"a compare names its revision", ops{unknown(put(kept, lastOld)), succeeded(lastOld+200, put(kept, lastOld+150))}, harness.Held},
		{"a compare fails", ops{unknown(put(kept, lastOld)), failed(lastOld+1, put(kept, lastOld))}, harness.Held},
		{"a read misses the deleted key", ops{unknown(deletion), absent(lastOld + 1)}, harness.Held},
		{"the deleted key is created again", ops{unknown(deletion), succeeded(lastOld+2, put(kept, 0))}, harness.Held},
		{"the first revision belongs to the second write", ops{
			unknown(deletion), unknown(put(created, 0)), absent(lastOld + 2), succeeded(lastOld+3, put(created, lastOld+1)),
		}, harness.Held},
		{"many revisions of other clients come before it", ops{
			succeeded(lastOld+100, put(created, 0)), unknown(deletion), absent(lastOld + 101),
		}, harness.Held},

		{"two writes need one revision", ops{
			unknown(deletion), unknown(put(created, 0)), absent(lastOld + 1), succeeded(lastOld+2, put(created, lastOld+1)),
		}, harness.Inconclusive},
		{"its own compare cannot have succeeded", ops{unknown(put(kept, 5)), succeeded(lastOld+2, put(kept, lastOld+1))}, harness.Inconclusive},

		{"a put explains no absence", ops{unknown(put(kept, lastOld)), absent(lastOld + 200)}, harness.Violated},
		{"it was sent after a later revision was acknowledged", ops{
			succeeded(lastOld+2, put(created, 0)), unknown(put(kept, lastOld)), succeeded(lastOld+3, put(kept, lastOld+1)),
		}, harness.Violated},
		{"no revision is free", ops{unknown(deletion), succeeded(lastOld+1, put(kept, 0))}, harness.Violated},
		{"it changed another key", ops{unknown(put(created, 0)), absent(lastOld + 1)}, harness.Violated},
	} {
		t.Run(c.name, func(t *testing.T) {
			ev, b := honest()
			for i, o := range c.ops {
				o.Client, o.Call = "writer-0", struckAt+time.Duration(i+1)*10*time.Millisecond
				o.Return = o.Call + time.Millisecond
				b.add(o)
			}
			if r := (check.Linearizable{}).Judge(ev); r.Verdict != c.want {
				t.Errorf("got %v, want %v: %s", r.Verdict, c.want, r.Detail)
			}
		})
	}
}

// An unseen deletion leaves no revision in the final data, so the cut may be taken for earlier than it was.
func TestUnseenDeletionThatWasKeptIsNoViolation(t *testing.T) {
	const key = "g0/probe/k0"
	ev, b := honest()
	bumped(10)(ev, b)
	ev.Backups, ev.Replay = nil, nil
	b.seen = slices.DeleteFunc(b.seen, func(e harness.WatchEvent) bool { return e.Revision > lastOld })
	b.add(harness.Operation{
		Client: "writer-0", Call: struckAt, Return: struckAt + time.Millisecond,
		Effects: []harness.Effect{{Key: key, Delete: true, Guarded: true, Guard: b.final[key].ModRevision}},
	})
	read := readOfNothing(lastOld+1, struckAt+10*time.Millisecond, false)
	read.Read.Key = key
	b.add(read)
	delete(b.final, key)
	if r := (check.Linearizable{}).Judge(ev); r.Verdict != harness.Held {
		t.Errorf("got %v (%s), want held", r.Verdict, r.Detail)
	}
}

func TestWatcherThatHangsAtTheCutCausesNoViolation(t *testing.T) {
	for m := survivor; m <= snapshotBumped; m++ {
		for seed := range uint64(worlds / 4) {
			w := (&world{careful: true}).begin(seed, m)
			w.seen = slices.DeleteFunc(w.seen, func(e harness.WatchEvent) bool { return e.Revision > w.cut })
			if r := (check.Linearizable{}).Judge(w.ev); r.Verdict == harness.Violated {
				t.Errorf("mode %d, seed %d: got the violation %q, want none in a true history", m, seed, r.Detail)
			}
		}
	}
}
