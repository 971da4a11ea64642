package stored

import (
	"iter"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maxKeptRecords limits each list of a keptLedger to about 15 MB.
const maxKeptRecords = 50_000

// keptLedger decodes a short operation log once for all checks, which therefore must not change its records. A longer log is
// streamed each time.
type keptLedger struct {
	harness.Ledger
	operations iter.Seq2[harness.Operation, error]
	keys       iter.Seq2[harness.KeyHistory, error]
}

// withKeptLedger returns a copy of the evidence that has a keptLedger.
func withKeptLedger(ev *harness.Evidence) *harness.Evidence {
	copied := *ev
	if ev.Ledger != nil {
		copied.Ledger = newKeptLedger(ev.Ledger)
	}
	return &copied
}

func newKeptLedger(l harness.Ledger) *keptLedger {
	return &keptLedger{
		Ledger:     l,
		operations: keepIfShort(l.Operations(), func(harness.Operation) int { return 1 }),
		keys:       keepIfShort(l.Keys(), func(k harness.KeyHistory) int { return 1 + len(k.Ops) + len(k.Seen) + len(k.Replayed) }),
	}
}

func (l *keptLedger) Operations() iter.Seq2[harness.Operation, error] { return l.operations }
func (l *keptLedger) Keys() iter.Seq2[harness.KeyHistory, error]      { return l.keys }

// keepIfShort returns a sequence with the items of source. Its first use reads them into memory, unless they have too many
// records or an error.
func keepIfShort[T any](source iter.Seq2[T, error], records func(T) int) iter.Seq2[T, error] {
	readAll := sync.OnceValues(func() (items []*T, isComplete bool) {
		total := 0
		for item, err := range source {
			total += records(item)
			if err != nil || total > maxKeptRecords {
				return nil, false
			}
			items = append(items, &item)
		}
		return items, true
	})

	return func(yield func(T, error) bool) {
		items, isComplete := readAll()
		if !isComplete {
			source(yield)
			return
		}
		for _, item := range items {
			if !yield(*item, nil) {
				return
			}
		}
	}
}
