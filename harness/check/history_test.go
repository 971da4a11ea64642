package check

import (
	"iter"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// oneKey is a ledger with a single key.
type oneKey harness.KeyHistory

func (oneKey) RecordWrites() iter.Seq2[harness.RecordWrite, error] {
	return func(func(harness.RecordWrite, error) bool) {}
}

func (k oneKey) Operations() iter.Seq2[harness.Operation, error] {
	return func(yield func(harness.Operation, error) bool) {
		for _, o := range k.Ops {
			if !yield(o, nil) {
				return
			}
		}
	}
}

func (k oneKey) Keys() iter.Seq2[harness.KeyHistory, error] {
	return func(yield func(harness.KeyHistory, error) bool) { yield(harness.KeyHistory(k), nil) }
}

func evidenceOf(k harness.KeyHistory) *harness.Evidence {
	return &harness.Evidence{
		BornHosts: []string{"m1"}, Ledger: oneKey(k),
		Marks: map[harness.Mark]time.Duration{harness.Struck: 50, harness.HistoryReplaced: replacedAt},
	}
}

func TestTheLossSpansTheLostWritesInAnyOrderButNoLeasedKey(t *testing.T) {
	ofLease := acked(40, 13, put(3))
	ofLease.Kind = harness.LeaseOp
	ev := evidenceOf(historyOfX(ops{acked(30, 12, put(2)), acked(20, 11, put(1)), ofLease}, nil))
	both, err := readHistories(ev)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := both.loss(ev, 10); err != nil || got.LostWrites != 2 || got.LostSpan != 10 {
		t.Errorf("got %+v and %v, want 2 writes in a span of 10", got, err)
	}
}

func TestAWriteAcrossTheReplacementBelongsToTheHistoryThatAdmitsItsRevision(t *testing.T) {
	inTerm := func(term uint64, o harness.Operation) harness.Operation {
		o.Term = term
		return o
	}
	for name, c := range map[string]struct {
		others   ops
		hostGone bool
		want     era
	}{
		"nothing decides":                           {nil, false, unknownEra},
		"the old history has its revision":          {ops{acked(inOld, 20, del), acked(inOld, 19, del)}, false, newEra},
		"the new history has its revision":          {ops{acked(inNew, 20, del)}, false, oldEra},
		"both have its revision":                    {ops{acked(inOld, 20, del), acked(inNew, 20, del)}, true, unknownEra},
		"a failed compare has its revision":         {ops{withoutEffect(acked(inOld, 20, del))}, false, unknownEra},
		"a concurrent old write has a later one":    {ops{acked(95, 21, del)}, false, unknownEra},
		"a concurrent new write has an earlier one": {ops{acked(105, 19, del)}, false, unknownEra},
		"its term lies between the histories":       {ops{inTerm(1, acked(inOld, 19, del)), inTerm(3, acked(inNew, 21, del))}, false, unknownEra},
		"only the old history has a known term":     {ops{inTerm(2, acked(inOld, 19, del))}, false, unknownEra},
		"the old host was gone":                     {nil, true, newEra},
		"the old history still answered":            {ops{acked(95, 19, del)}, true, unknownEra},
	} {
		across := harness.Operation{Call: 90, Return: 110, Outcome: harness.Acked, Effective: true, Revision: 20, Term: 2, ClusterID: 1}
		k := historyOfX(append(ops{across}, c.others...), nil)
		ev := evidenceOf(k)
		if c.hostGone {
			ev.Gone = map[string]time.Duration{"m1": 50}
		}
		both, err := readHistories(ev)
		if err != nil {
			t.Fatal(err)
		}
		if got := both.eraOf(&k.Ops[0]); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAnUnansweredWriteBelongsToTheHistoryOfItsTime(t *testing.T) {
	for name, c := range map[string]struct {
		call, gaveUp time.Duration
		want         era
	}{
		"before the replacement": {10, 20, oldEra},
		"across it":              {90, 110, unknownEra},
		"after it":               {110, 120, newEra},
	} {
		both := twoHistories()
		both.clusters = []uint64{1}
		if got := both.eraOf(&harness.Operation{Call: c.call, Return: c.gaveUp}); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAnUndecidedWriteHoldsOnlyIfItHoldsInBothHistories(t *testing.T) {
	for name, c := range map[string]struct {
		asOld, asNew, want harness.Verdict
	}{
		"both":         {harness.Held, harness.Held, harness.Held},
		"only the new": {harness.Violated, harness.Held, harness.Inconclusive},
		"only the old": {harness.Held, harness.Violated, harness.Inconclusive},
	} {
		both := &histories{undecided: ops{{ID: 1}}, spanning: map[uint64]era{}}
		result := both.judgeBothWays(func(assumed *histories) harness.Result {
			if assumed.spanning[1] == oldEra {
				return harness.Result{Verdict: c.asOld, Loss: &harness.Loss{}}
			}
			return harness.Result{Verdict: c.asNew, Loss: &harness.Loss{LostWrites: 1}}
		})
		if got := result.Verdict; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
