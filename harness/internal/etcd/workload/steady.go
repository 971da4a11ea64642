package workload

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Count holds the number of operations of one kind, by outcome.
type Count struct{ Acked, Rejected, Unknown int64 }

// tally counts operations by kind and outcome.
type tally struct {
	counts [harness.ReadOp + 1][harness.Rejected + 1]atomic.Int64
}

func (c *tally) count(op harness.Operation) { c.counts[op.Kind][op.Outcome].Add(1) }

func (c *tally) of(kind harness.OpKind) Count {
	n := &c.counts[kind]
	return Count{Acked: n[harness.Acked].Load(), Rejected: n[harness.Rejected].Load(), Unknown: n[harness.Unknown].Load()}
}

// AwaitSteady waits until all clients work: every writer has made at least perWriter acknowledged changes, the probe and the
// client with default settings can write, the watcher receives events, every lease has its keys, and every cache is loaded and
// watching. If ctx ends first, the error names the first unmet condition.
func (t *Traffic) AwaitSteady(ctx context.Context, perWriter int) error {
	return t.await(ctx, "traffic is steady", func() (bool, string) {
		lacking := t.whyNotSteady(perWriter)
		return lacking == "", lacking
	})
}

// AwaitWriters waits until every writer has made the given number of additional acknowledged changes. If ctx ends first, the
// error names the first writer that has not.
func (t *Traffic) AwaitWriters(ctx context.Context, more int) error {
	from := make([]int64, len(t.writers))
	for i, w := range t.writers {
		from[i] = w.acked.Load()
	}
	return t.await(ctx, fmt.Sprintf("every writer has %d more acknowledged writes", more), func() (bool, string) {
		for i, w := range t.writers {
			if n := w.acked.Load() - from[i]; n < int64(more) {
				return false, fmt.Sprintf("%s has %d of %d acknowledgements", w.name, n, more)
			}
		}
		return true, ""
	})
}

// whyNotSteady describes the first unmet condition of AwaitSteady, or returns "".
func (t *Traffic) whyNotSteady(perWriter int) string {
	for _, w := range t.writers {
		if n := w.acked.Load(); n < int64(perWriter) {
			return fmt.Sprintf("%s has %d of %d acknowledgements", w.name, n, perWriter)
		}
	}
	for _, l := range t.leases {
		if !l.ready.Load() {
			return fmt.Sprintf("lease-%d (%x) and its keys have not been created", l.index, l.id)
		}
	}
	for _, c := range t.caches {
		if !c.watches() {
			return fmt.Sprintf("%s has not loaded its cache or started its watch", c.name)
		}
	}
	switch watched := t.watcher.record(); {
	case !t.Serving():
		return "probes are not acknowledged"
	case t.tally.of(harness.StockOp).Acked == 0:
		return "the client with default settings has no acknowledged writes"
	case !watched.Opened:
		return "the watcher is not open"
	case watched.Events == 0:
		return "the watcher has received no events"
	}
	return ""
}
