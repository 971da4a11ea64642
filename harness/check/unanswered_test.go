package check

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func readOf(at time.Duration, found *harness.KeyState) harness.Operation {
	return harness.Operation{Call: at, Return: at + 1, Outcome: harness.Acked, Revision: found.ModRevision, Read: &harness.Read{Key: "x", Found: found}}
}

func TestAnUnansweredWriteTookEffectWhereSomebodySawIt(t *testing.T) {
	const cut = 15
	type events = []harness.WatchEvent
	write := timedOut(inOld, put(1))
	deletion := timedOut(inOld, ifAt(10, del))
	deletedAt12 := events{{Delete: true, Revision: 12}}
	for name, c := range map[string]struct {
		key  harness.KeyHistory
		want revisions
	}{
		"a new read within the cut":      {harness.KeyHistory{Ops: ops{write, readOf(inNew, holds(1, 12))}}, revisions{inOld: 12}},
		"an old read beyond the cut":     {harness.KeyHistory{Ops: ops{write, readOf(inOld, holds(1, 20))}}, revisions{inOld: 20}},
		"a new read beyond the cut":      {harness.KeyHistory{Ops: ops{write, readOf(inNew, holds(1, 20))}}, revisions{inNew: 20}},
		"a late event within the cut":    {harness.KeyHistory{Ops: ops{write}, Seen: events{{Value: 1, Revision: 12, At: inNew}}}, revisions{inOld: 12}},
		"an early event beyond the cut":  {harness.KeyHistory{Ops: ops{write}, Seen: events{{Value: 1, Revision: 20, At: inOld}}}, revisions{inOld: 20}},
		"the history outweighs the dump": {harness.KeyHistory{Ops: ops{write}, Replayed: events{{Value: 1, Revision: 12}}, Final: holds(1, 13)}, revisions{inOld: 12}},
		"one value of a transaction":     {harness.KeyHistory{Ops: ops{timedOut(inOld, put(1), harness.Effect{Key: "y"})}, Final: holds(1, 12)}, revisions{inOld: 12}},
		"a deletion":                     {harness.KeyHistory{Ops: ops{deletion}, Replayed: deletedAt12}, revisions{inOld: 12}},
		"the deletion of another write":  {harness.KeyHistory{Ops: ops{deletion, acked(inOld, 12, del)}, Replayed: deletedAt12}, revisions{}},
		"a deletion before its guard":    {harness.KeyHistory{Ops: ops{timedOut(inOld, ifAt(13, del))}, Replayed: deletedAt12}, revisions{}},
		"no value shows a deletion":      {harness.KeyHistory{Ops: ops{deletion, readOf(inOld, holds(0, 12))}, Final: holds(0, 12)}, revisions{}},
	} {
		c.key.Key = "x"
		c.key.Ops[0].ID = 1
		u, err := findUnanswered(evidenceOf(c.key), twoHistories(), cut)
		if err != nil {
			t.Fatal(err)
		}
		if got := u.applied[1]; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
