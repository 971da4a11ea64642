package check_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var linearizableCases = []judged{
	{check.Linearizable{}, "everything has its place", nothing, harness.Held},
	{check.Linearizable{UntilOutage: true}, "nothing can be read after the outage", unread, harness.Held},
	{check.Linearizable{UntilOutage: true}, "a revision was handed out twice before the outage", all(unread, func(_ *harness.Evidence, b *book) {
		b.ops[20].Revision--
	}), harness.Violated},
	{check.Linearizable{}, "many serializable reads come before a revision that was handed out twice", func(_ *harness.Evidence, b *book) {
		for revision := range int64(40) {
			b.add(readOfNothing(3+revision, time.Second, true))
		}
		b.ops[60].Revision--
	}, harness.Violated},
	{check.Linearizable{}, "reads of one revision are recorded out of order", func(_ *harness.Evidence, b *book) {
		b.add(readOfNothing(lastOld, 1990*time.Millisecond, false))
		b.add(readOfNothing(lastOld, 1950*time.Millisecond, false))
	}, harness.Held},
	{check.Linearizable{}, "in one history too", func(ev *harness.Evidence, b *book) {
		inPlace(ev, b)
		ev.Replay.From = 2
	}, harness.Held},
	{check.Linearizable{}, "a read at the end finds another value", func(_ *harness.Evidence, b *book) {
		b.final["g0/stock/k0"].Value++
	}, harness.Violated},
	{check.Linearizable{}, "a revision was handed out twice", func(_ *harness.Evidence, b *book) {
		b.ops[20].Revision = b.ops[19].Revision
	}, harness.Violated},
	{check.Linearizable{}, "a write was answered before one of an earlier revision was sent", func(_ *harness.Evidence, b *book) {
		b.ops[20].Call, b.ops[20].Return = b.ops[10].Call-2*time.Millisecond, b.ops[10].Call-time.Millisecond
	}, harness.Violated},
	{check.Linearizable{}, "a write of unknown outcome may explain it", func(ev *harness.Evidence, b *book) {
		o, next := &b.ops[20], &b.ops[21]
		o.Outcome, o.Error = harness.Unknown, "deadline exceeded"
		b.unsee(o.Revision)
		delete(b.final, o.Effects[0].Key)
		next.Effects = append(next.Effects, harness.Effect{Key: o.Effects[0].Key, Delete: true, Guarded: true, Guard: o.Revision})
		ev.Watcher.Opened, ev.Replay = false, nil
	}, harness.Inconclusive},
	{check.Linearizable{}, "other clients wrote in between", bumped(10), harness.Held},
	{check.Linearizable{}, "an older backup was restored first", func(_ *harness.Evidence, b *book) {
		for i := range 5 {
			b.add(harness.Operation{
				Client: "writer-0", Call: beganAt, Return: beganAt + time.Millisecond, Outcome: harness.Acked, Effective: true,
				Revision: int64(20 + i), ClusterID: 0xbb, MemberID: 1, Term: 2, Effects: []harness.Effect{{Key: "g1/lost", Value: uint64(i)}},
			})
		}
	}, harness.Held},
	{check.Linearizable{}, "the recovered cluster answered nobody", func(_ *harness.Evidence, b *book) {
		b.ops = slices.DeleteFunc(b.ops, func(o harness.Operation) bool { return o.Call >= endedAt })
		maps.DeleteFunc(b.final, func(key string, _ *harness.KeyState) bool { return strings.HasPrefix(key, "g2/") })
	}, harness.Inconclusive},
	{check.Linearizable{}, "hardly anything was written, in one history", all(inPlace, func(_ *harness.Evidence, b *book) {
		b.ops, b.seen, b.final = nil, nil, map[string]*harness.KeyState{}
	}), harness.Inconclusive},
	{check.Linearizable{}, "hardly anything was written", func(_ *harness.Evidence, b *book) {
		b.ops, b.seen, b.final = nil, nil, map[string]*harness.KeyState{}
	}, harness.Inconclusive},
	{check.Linearizable{}, "a revision was handed out twice in the new history", func(_ *harness.Evidence, b *book) { b.ops[80].Revision-- }, harness.Violated},
	{check.Linearizable{}, "a second cluster answered, in one history", all(inPlace, op(func(o *harness.Operation) {
		took(20)(o)
		o.ClusterID = 0xdead
	})), harness.Violated},
	{check.Linearizable{}, "too many revisions of the new history are unknown", func(_ *harness.Evidence, b *book) { b.ops[len(b.ops)-1].Revision += 1e6 }, harness.Inconclusive},
	{check.Linearizable{}, "the first of very many keys has another value", func(_ *harness.Evidence, b *book) {
		b.final["g0/stock/k0"].Value++
		for i := range 300 {
			found(fmt.Sprint("z", i), 9, 60)(nil, b)
		}
	}, harness.Violated},
	{check.Linearizable{UntilOutage: true}, "an unanswered read is no outage", all(unread, func(_ *harness.Evidence, b *book) {
		b.add(harness.Operation{Kind: harness.ReadOp, Read: &harness.Read{Key: "none"}})
		b.ops[20].Revision--
	}), harness.Violated},
}

// What has no order is drawn, and nothing else.
func TestPicture(t *testing.T) {
	for _, falsified := range []bool{false, true} {
		ev, b := honest()
		if falsified {
			b.final["g0/stock/k0"].Value++
		}
		var page strings.Builder
		drawn, err := check.Linearizable{}.Picture(ev, &page)
		if err != nil || drawn != falsified || falsified != strings.Contains(page.String(), "g0/stock/k0") {
			t.Errorf("falsified=%v: got drawn=%v, %v and %d bytes, want a picture with the key only for a falsified history", falsified, drawn, err, page.Len())
		}
	}
}

// On a busy machine everything is under way at once, and there are more orders than anybody can try.
func TestEverythingAtOnce(t *testing.T) {
	for seed := range uint64(worlds / 4) {
		w := (&world{careful: true}).begin(seed, oneHistory)
		for i := range w.ops {
			w.ops[i].Call, w.ops[i].Return = time.Millisecond, w.now
		}
		if r := (check.Linearizable{}).Judge(w.ev); r.Verdict != harness.Held && !strings.HasPrefix(r.Detail, "only ") {
			t.Errorf("seed %d: got %v (%s), want held", seed, r.Verdict, r.Detail)
		}
	}
}

// A read may not tell of the past, unless it asks a single member.
func TestStaleReads(t *testing.T) {
	for seed := range uint64(worlds) {
		w := (&world{careful: true}).begin(seed, oneHistory)
		for i := range w.ops {
			o := &w.ops[i]
			if o.Read == nil || o.Revision < 4 {
				continue
			}
			o.Revision, o.Read.Found = 1, nil // as the cluster was before anybody wrote
			want := harness.Violated
			if o.Read.Serializable {
				want = harness.Held
			}
			if r := (check.Linearizable{}).Judge(w.ev); r.Verdict != want && !strings.HasPrefix(r.Detail, "only ") {
				t.Fatalf("seed %d: %v, want %v: %s", seed, r.Verdict, want, r.Detail)
			}
			break
		}
	}
}

// TestJudgesAgree judges the same histories by our own check and by etcd's model, as they were and falsified.
func TestJudgesAgree(t *testing.T) {
	for m := oneHistory; m <= snapshotBumped; m++ {
		for seed := range uint64(worlds) {
			w := (&world{careful: true}).begin(seed, m)
			r := check.Linearizable{}.Judge(w.ev)
			if ours := w.check().Judge(w.ev); r.Verdict != ours.Verdict && !strings.HasPrefix(r.Detail, "only ") {
				t.Errorf("mode %d, seed %d, cut %d: got %v (%s), want the verdict of the cut's check, %v (%s)", m, seed, w.cut, r.Verdict, r.Detail, ours.Verdict, ours.Detail)
			}
		}
	}
}

// Falsified data may be explained by another snapshot than the one that was restored. Then cut-at-snapshot says so.
func TestFalsifiedHistoriesHaveNoOrder(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(mutations)) {
		done, missed := 0, 0
		for m := oneHistory; m <= snapshotBumped; m++ {
			for seed := range uint64(worlds / 8) {
				w := (&world{careful: true}).begin(seed, m)
				if (check.Linearizable{}).Judge(w.ev).Verdict != harness.Held || !mutations[name](w) {
					continue
				}
				done++
				if r := (check.Linearizable{}).Judge(w.ev); r.Verdict != harness.Violated && (m < snapshot || w.check().Judge(w.ev).Verdict != harness.Violated) {
					if missed++; missed <= 4 {
						t.Errorf("%s: mode %d, seed %d, cut %d: got %v (%s), want violated", name, m, seed, w.cut, r.Verdict, r.Detail)
					}
				}
			}
		}
		t.Logf("%s: %d falsified, %d missed", name, done, missed)
		if done == 0 {
			t.Errorf("%s: got no falsified history, want at least one", name)
		}
	}
}

// unread is a drill whose cluster stops to answer at the strike, and cannot be read in the end.
func unread(ev *harness.Evidence, b *book) {
	inPlace(ev, b)
	b.add(harness.Operation{Call: struckAt, Effects: []harness.Effect{{Key: "g1/probe/k0"}}})
	b.keysErr = errors.New("there is no dump")
}

// readOfNothing is a read of a key that nobody writes.
func readOfNothing(revision int64, at time.Duration, serializable bool) harness.Operation {
	return harness.Operation{
		Client: "reader", Kind: harness.ReadOp, Call: at, Return: at + time.Millisecond, Outcome: harness.Acked, Revision: revision, ClusterID: bornID,
		Read: &harness.Read{Key: "none", Serializable: serializable},
	}
}
