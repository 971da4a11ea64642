package check

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// The tests inside this package use a small ledger, in which history is replaced at the offset 100.
const (
	inOld      time.Duration = 10
	replacedAt time.Duration = 100
	inNew      time.Duration = 200
)

type ops = []harness.Operation

func twoHistories() *histories {
	return &histories{replaced: true, replacedAt: replacedAt, firstNew: math.MaxInt64}
}

func put(value uint64) harness.Effect { return harness.Effect{Key: "x", Value: value} }

var del = harness.Effect{Key: "x", Delete: true}

// ifAt makes an effect depend on the key's revision. At revision 0 the key is absent.
func ifAt(revision int64, e harness.Effect) harness.Effect {
	e.Guarded = true
	e.Guard = revision
	return e
}

func acked(at time.Duration, revision int64, e harness.Effect) harness.Operation {
	return harness.Operation{Call: at, Return: at + 1, Outcome: harness.Acked, Effective: true, Revision: revision, Effects: []harness.Effect{e}}
}

func timedOut(at time.Duration, effects ...harness.Effect) harness.Operation {
	return harness.Operation{Call: at, Return: at + 1, Outcome: harness.Unknown, Effects: effects}
}

func withoutEffect(o harness.Operation) harness.Operation {
	o.Effective = false
	return o
}

func holds(value uint64, revision int64) *harness.KeyState {
	return &harness.KeyState{Key: "x", Value: value, ModRevision: revision}
}

// historyOfX numbers the operations from 1. final is nil for a key that is absent at the end.
func historyOfX(list ops, final *harness.KeyState) harness.KeyHistory {
	for i := range list {
		list[i].ID = uint64(i + 1)
	}
	return harness.KeyHistory{Key: "x", Ops: list, Final: final}
}

func TestACutAtRevision15ExplainsAKeyOnlyByWritesThatCanHaveHappened(t *testing.T) {
	created := acked(inOld, 10, put(1))
	deleteOf12 := timedOut(inOld, ifAt(12, del))
	for name, c := range map[string]struct {
		ops   ops
		final *harness.KeyState
		want  bool
	}{
		"an unanswered delete":                     {ops{created, timedOut(inOld, del)}, nil, true},
		"a delete before the key is created again": {ops{created, timedOut(inOld, del), acked(inOld, 20, ifAt(0, put(2)))}, nil, true},
		"an old put deletes nothing":               {ops{created, timedOut(inOld, put(2))}, nil, false},
		"a new put deletes nothing":                {ops{created, timedOut(inNew, put(2))}, nil, false},
		"a new delete without a guard":             {ops{created, timedOut(inNew, del)}, nil, true},
		"a new delete after a new put":             {ops{created, timedOut(inNew, put(2)), timedOut(inNew, ifAt(30, del))}, nil, true},
		"a guard that an old put can meet":         {ops{created, timedOut(inOld, put(2)), deleteOf12}, nil, true},
		"a guard that only a new put can meet":     {ops{created, timedOut(inNew, put(2)), deleteOf12}, nil, false},
		"a guard that no put can meet":             {ops{created, timedOut(inOld, ifAt(11, del)), deleteOf12}, nil, false},
		"a put cannot meet its own guard":          {ops{created, timedOut(inNew, ifAt(20, put(2)))}, holds(2, 30), false},
		"a new put within the cut":                 {ops{timedOut(inNew, put(2))}, holds(2, 12), false},
		"a put below its own guard":                {ops{created, timedOut(inOld, ifAt(13, put(2)))}, holds(2, 12), false},
		"a key between its put and its delete":     {ops{created, acked(inOld, 20, del)}, nil, false},
		"a delete leaves no value":                 {ops{acked(inOld, 10, del)}, holds(0, 10), false},
	} {
		cuts, _ := twoHistories().bookOf(historyOfX(c.ops, c.final)).cuts()
		if got := cuts.has(15); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAKeyOfTheNewHistoryHasItsLastWriteOrALaterOne(t *testing.T) {
	for name, c := range map[string]struct {
		later ops
		final *harness.KeyState
		want  bool
	}{
		"the last write":                             {nil, holds(1, 20), true},
		"another value":                              {nil, holds(9, 20), false},
		"another revision":                           {nil, holds(1, 21), false},
		"a deleted key is back":                      {ops{acked(inNew, 21, del)}, holds(1, 20), false},
		"a later put":                                {ops{timedOut(inNew, put(2))}, holds(2, 21), true},
		"a later put with an earlier revision":       {ops{timedOut(inNew, put(2))}, holds(2, 19), false},
		"a put explains no other value":              {ops{timedOut(inNew, put(2))}, holds(9, 21), false},
		"a put explains no absence":                  {ops{timedOut(inNew, put(2))}, nil, false},
		"a delete explains no value":                 {ops{timedOut(inNew, del)}, holds(9, 21), false},
		"a delete with an outdated guard":            {ops{timedOut(inNew, put(2)), timedOut(inNew, ifAt(19, del))}, nil, false},
		"a create after a delete of the old history": {ops{timedOut(inOld, del), timedOut(inNew, ifAt(0, put(2)))}, holds(2, 21), false},
	} {
		_, wrong := twoHistories().bookOf(historyOfX(append(ops{acked(inNew, 20, put(1))}, c.later...), c.final)).cuts()
		if got := wrong == ""; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// This is the example at the top of guard.go.
func TestAGuardLimitsTheCutsThatExplainAnUnansweredPut(t *testing.T) {
	for name, c := range map[string]struct {
		sent     time.Duration
		revision int64
		want     revisionSet
	}{
		"before the next put":                     {inOld, 7, revisionSet{{7, 8}}},
		"after the next put":                      {inOld, 12, nil},
		"in the new history":                      {inNew, 12, revisionSet{{5, 8}}},
		"in the new history, with a low revision": {inNew, 7, revisionSet{{5, 6}}},
	} {
		writes := ops{acked(inOld, 5, put('a')), timedOut(c.sent, ifAt(5, put('b'))), acked(inOld, 9, put('c'))}
		got, _ := twoHistories().bookOf(historyOfX(writes, holds('b', c.revision))).cuts()
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the cuts %v, want %v", name, got, c.want)
		}
	}
}
