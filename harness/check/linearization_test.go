package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// puts returns one acknowledged put after the other, from revision 2.
func puts(count int) (list ops) {
	for i := range count {
		list = append(list, acked(time.Duration(10*i), int64(i+2), put(uint64(i+1))))
	}
	return list
}

func TestALongHistoryIsJudgedInPartsWithoutMissingAnything(t *testing.T) {
	const count = 3 * partSize
	wrongCompares := func(indexes ...int) func(ops) ops {
		return func(list ops) ops {
			for _, i := range indexes {
				list[i].Effects[0] = ifAt(1, list[i].Effects[0])
			}
			return list
		}
	}
	for name, c := range map[string]struct {
		alter func(ops) ops
		want  string
	}{
		"an early write is recorded last":              {func(list ops) ops { return append(slices.Concat(list[:5], list[6:]), list[5]) }, "all 768"},
		"the first of several wrong compares is named": {wrongCompares(4, partSize+4, count-1), "cannot linearize #5 "},
		"the times disagree across two parts": {func(list ops) ops {
			list[partSize].Call = 0
			list[partSize].Return = 1
			return list
		}, "cannot linearize"},
		"two parts share a revision": {func(list ops) ops {
			list[partSize].Revision--
			return list
		}, "cannot linearize"},
		"a part has too wide a gap": {func(list ops) ops {
			for i := 5; i < count; i++ {
				list[i].Revision += 2 * maxRevisionGap
			}
			return list
		}, "no operation is known"},
	} {
		ev := &harness.Evidence{Ledger: oneKey(historyOfX(c.alter(puts(count)), holds(count, count+1)))}
		if got := (Linearizable{}).Judge(ev).Detail; !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q at its beginning", name, got, c.want)
		}
	}
}

func TestTheModelGetsEveryAnswerThatItCanExplain(t *testing.T) {
	const cut = 15
	serializable := func(at time.Duration, revision int64) harness.Operation {
		o := readOf(at, holds(1, revision))
		o.Read.Serializable = true
		return o
	}
	for name, c := range map[string]struct {
		op   harness.Operation
		of   era
		want bool
	}{
		"a linearizable read of the past":              {readOf(inNew, holds(1, 12)), newEra, true},
		"a serializable read of the past":              {serializable(inNew, 12), newEra, false},
		"a serializable read of the new history":       {serializable(inNew, 20), newEra, true},
		"a serializable read in the old history":       {serializable(inOld, 12), oldEra, true},
		"a failed create":                              {withoutEffect(acked(inOld, 12, ifAt(0, put(1)))), oldEra, true},
		"a failed delete":                              {withoutEffect(acked(inOld, 12, ifAt(10, del))), oldEra, true},
		"a delete of an absent key":                    {withoutEffect(acked(inOld, 12, ifAt(0, del))), oldEra, false},
		"a put that compared nothing, and did nothing": {withoutEffect(acked(inOld, 12, put(1))), oldEra, false},
	} {
		c.op.ClusterID = 1
		l := &linearization{ev: evidenceOf(historyOfX(ops{c.op}, nil)), h: twoHistories(), unanswered: &unanswered{cut: cut}}
		given := false
		for _, err := range l.opsOf(c.of) {
			given = err == nil
		}
		if got := given; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestTheNewHistoryBeginsAfterTheLastWriteThatItReplays(t *testing.T) {
	for name, c := range map[string]struct {
		write    harness.Operation
		replayed harness.WatchEvent
		want     int64
	}{
		"the write":          {acked(inOld, 12, put(1)), harness.WatchEvent{Revision: 12, Value: 1}, 12},
		"another revision":   {acked(inOld, 12, del), harness.WatchEvent{Revision: 8, Delete: true}, 10},
		"another value":      {acked(inOld, 12, put(1)), harness.WatchEvent{Revision: 12, Value: 2}, 10},
		"a put for a delete": {acked(inOld, 12, del), harness.WatchEvent{Revision: 12}, 10},
		"a failed delete":    {withoutEffect(acked(inOld, 12, del)), harness.WatchEvent{Revision: 12, Delete: true}, 10},
	} {
		ev := evidenceOf(harness.KeyHistory{Key: "x", Ops: ops{c.write}, Replayed: []harness.WatchEvent{c.replayed}})
		kept, err := cutsToTry(ev, &cut{histories: twoHistories(), revisions: revisionSet{{10, 15}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.Min(kept); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAnUnseenWriteIsTriedOnlyAtRevisionsThatItCanHave(t *testing.T) {
	for name, c := range map[string]struct {
		alter func(*linearization)
		want  string
	}{
		"every free revision":          {func(*linearization) {}, "[11 12]"},
		"a watcher covers one":         {func(l *linearization) { l.ev.Watcher.Opened, l.lastWatched = true, 11 }, "[12]"},
		"it is placed already":         {func(l *linearization) { l.applied = map[uint64]revisions{0: {inOld: 11}} }, "[]"},
		"it was sent too late":         {func(l *linearization) { l.unseen["x"][0].Call = 50 }, "[]"},
		"a compare names its revision": {func(l *linearization) { l.misfit.Effects[0].Guard = 12 }, "[12]"},
		"a compare of another key": {func(l *linearization) {
			l.misfit.Effects = append(l.misfit.Effects, harness.Effect{Key: "y", Guard: 12})
		}, "[11 12]"},
	} {
		l := newLinearization(&unanswered{
			ev: evidenceOf(harness.KeyHistory{}), h: twoHistories(), cut: 10,
			unseen: map[string][]*harness.Operation{"x": {new(timedOut(inOld, put(1)))}},
		})
		l.misfit = modelOp{Operation: acked(20, 13, ifAt(0, put(2))), revision: 13, changes: true, answeredAt: 21}
		c.alter(l)
		l.recordGap(11, 12)
		if err := l.findSuspects(); err != nil {
			t.Fatal(err)
		}

		var tried []int64
		for _, revision := range l.placements() {
			tried = append(tried, revision)
		}
		if got := fmt.Sprint(tried); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAPlacementIsPursuedOnlyIfItLeadsToALaterMisfit(t *testing.T) {
	const write, misfit, another = 1, 2, 3
	for name, c := range map[string]struct {
		id       uint64
		revision int64
		want     bool
	}{
		"a later operation":    {another, 14, true},
		"an earlier operation": {another, 12, false},
		"the same operation":   {misfit, 13, false},
		"the placed write":     {write, 13, false},
	} {
		before := &linearization{misfit: modelOp{Operation: harness.Operation{ID: misfit}, revision: 13}}
		l := &linearization{failedPart: &part{}, misfit: modelOp{Operation: harness.Operation{ID: c.id}, revision: c.revision}}
		if got := l.gotBeyond(before, &harness.Operation{ID: write}); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
