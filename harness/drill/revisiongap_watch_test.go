package drill_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/revisiongap"
)

func TestOnlyWritesCloseTheGap(t *testing.T) {
	for _, c := range []struct {
		name      string
		revisions []int64 // one is acknowledged each second, from 1 s
		closed    time.Duration
		lag       int64
	}{
		{name: "the history goes on", revisions: []int64{20_001, 20_002}},
		{name: "a restore with a bump", revisions: []int64{20_001, 1_000_000_000}},
		{name: "an empty cluster serves before that", revisions: []int64{20_001, 2, 1_000_000_000}},
		{name: "a restore without a bump", revisions: []int64{20_001, 5001}, lag: 15_000},
		{name: "the traffic catches up", revisions: []int64{5001, 19_998, 20_003, 20_004}, closed: 3 * time.Second},
	} {
		var w revisiongap.Watch
		w.Open(harness.RevisionGap{From: 5000, To: 20_000}, time.Second)
		w.See(harness.Operation{Outcome: harness.Acked, Effective: true, Revision: 19_999}) // sent while the gap was written
		for i, revision := range c.revisions {
			at := time.Duration(i+1) * time.Second
			w.See(harness.Operation{Outcome: harness.Acked, Effective: true, Revision: revision, Call: at, Return: at})
		}
		if w.Gap().Closed != c.closed || w.Lag() != c.lag {
			t.Errorf("%s: closed at %v with a lag of %d, want %v and %d", c.name, w.Gap().Closed, w.Lag(), c.closed, c.lag)
		}
	}
}
