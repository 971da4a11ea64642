package check

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

const (
	// partSize is the minimum number of operations that the model checks at once. The time of a check is quadratic in it.
	partSize = 256
	// maxWaiting limits the number of operations that are buffered to put them in revision order. A log that needs more is not
	// evaluated.
	maxWaiting = 1 << 20
	// maxRevisionGap is the longest run of revisions that may belong to other clients.
	maxRevisionGap = 1 << 16
	// emptyRevision is the revision of a store before its first write.
	emptyRevision = 1
)

// linearization checks an operation log against etcd's model. Each change has its own revision, so there is only one order in
// which the changes can have taken effect, and the operation log can be evaluated in parts. The model decides whether each
// response is correct in that order, and whether the order agrees with the times.
type linearization struct {
	ev *harness.Evidence
	h  *histories
	*unanswered
	untilOutage bool // nothing is evaluated beyond the recovery point

	values     values // the value of every key after the operations so far
	kept       values // the values at the recovery point, or nil before the recovery point is reached
	revision   int64
	sent       time.Duration // the latest time at which one of the operations so far was sent
	operations int           // number of acknowledged operations that the model has checked

	era era // the history that is being evaluated
	// free has the revisions of each history so far that an unseen write may have: they belong to no operation, and no watcher
	// covers them.
	free map[era]revisionSet

	failedPart *part     // the first part that is not linearizable
	misfit     modelOp   // the first operation of that part that cannot be linearized
	suspects   []suspect // the unseen writes that might explain the misfit
}

func newLinearization(u *unanswered) *linearization {
	return &linearization{ev: u.ev, h: u.h, unanswered: u, revision: emptyRevision, values: values{}, free: map[era]revisionSet{}}
}

// judge stops at the first part that is not linearizable. An error says why the operation log cannot be evaluated.
func (l *linearization) judge() error {
	if err := l.judgeHistory(oldEra); err != nil || l.failedPart != nil {
		return err
	}

	if l.h.replaced {
		if l.kept != nil {
			l.values = l.kept
		}
		l.recordGap(l.revision+1, l.cut)
		l.revision = l.cut
		l.sent = 0
		before := l.operations
		if err := l.judgeHistory(newEra); err != nil || l.failedPart != nil {
			return err
		}
		if n := l.operations - before; n < minSamples {
			return fmt.Errorf("only %d reads and writes were acknowledged by the recovered cluster", n)
		}
	}
	return l.judgeFinalState()
}

// judgeUntilOutage evaluates the revisions that were acknowledged before the first write of unknown outcome was sent. No such
// write can have one of them, so the cluster need not be asked for its outcome.
func (l *linearization) judgeUntilOutage() error {
	outage := time.Duration(math.MaxInt64)
	for o, err := range l.ev.Ledger.Operations() {
		if err != nil {
			return fmt.Errorf("the operation log cannot be read: %w", err)
		}
		if o.Outcome == harness.Unknown && len(o.Effects) > 0 {
			outage = min(outage, o.Call)
		}
	}

	l.untilOutage = true
	for o, err := range l.ev.Ledger.Operations() {
		if err != nil {
			return fmt.Errorf("the operation log cannot be read: %w", err)
		}
		if o.Outcome == harness.Acked && o.Return < outage {
			l.cut = max(l.cut, o.Revision)
		}
	}
	return l.judgeHistory(oldEra)
}

// judgeHistory evaluates one history. The operation log has its operations nearly in order of revision.
func (l *linearization) judgeHistory(e era) error {
	l.era = e
	greatest := int64(0)
	maxLag := int64(0) // the most revisions by which an operation is out of order in the operation log
	for t, err := range l.opsOf(e) {
		if err != nil {
			return err
		}
		greatest = max(greatest, t.revision)
		maxLag = max(maxLag, greatest-t.revision)
	}

	var waiting []modelOp
	greatest = 0
	batchSize := 2 * partSize
	for t, err := range l.opsOf(e) {
		if err != nil {
			return err
		}
		greatest = max(greatest, t.revision)
		waiting = append(waiting, t)
		if len(waiting) < batchSize {
			continue
		}

		waiting, err = l.judgeParts(waiting, greatest-maxLag)
		if err != nil || l.failedPart != nil {
			return err
		}
		batchSize = 2 * max(partSize, len(waiting))
		if batchSize > maxWaiting {
			return fmt.Errorf("more than %d operations are waiting for an operation with an earlier revision", maxWaiting/2)
		}
	}

	waiting, err := l.judgeParts(waiting, math.MaxInt64)
	if err == nil && l.failedPart == nil && len(waiting) > 0 {
		err = l.judgePart(waiting)
	}
	return err
}

// judgeParts splits the operations up to the revision upTo into parts, checks each part, and returns the remaining operations.
// All operations that are not yet in waiting have greater revisions. It never splits where a later operation returned before an
// earlier one was sent, because the model must see such a conflict.
func (l *linearization) judgeParts(waiting []modelOp, upTo int64) ([]modelOp, error) {
	slices.SortStableFunc(waiting, func(a, b modelOp) int {
		if a.revision == b.revision && a.changes != b.changes {
			if a.changes { // reads and failed compares see the state after the change
				return -1
			}
			return 1
		}
		if a.revision == b.revision && !a.changes {
			return cmp.Compare(a.SentAt(), b.SentAt()) // this order agrees with the times: see readsInTurn
		}
		return cmp.Compare(a.revision, b.revision)
	})

	answered := make([]time.Duration, len(waiting)) // for each index, the earliest response to that operation or a later one
	earliest := time.Duration(math.MaxInt64)
	for i := range slices.Backward(waiting) {
		earliest = min(earliest, waiting[i].answeredAt)
		answered[i] = earliest
	}

	begin := 0
	for i := 1; i < len(waiting) && waiting[i].revision <= upTo; i++ {
		l.sent = max(l.sent, waiting[i-1].SentAt())
		if i-begin < partSize || waiting[i].revision == waiting[i-1].revision || answered[i] < l.sent {
			continue
		}
		if err := l.judgePart(waiting[begin:i]); err != nil || l.failedPart != nil {
			return nil, err
		}
		begin = i
	}
	return slices.Delete(waiting, 0, begin), nil
}

// judgePart evaluates some operations by the model, and records their effects.
func (l *linearization) judgePart(list []modelOp) error {
	first := list[0].revision
	if list[0].changes {
		first--
	}
	if first > l.revision {
		l.recordGap(l.revision+1, first)
		l.revision = first
	}

	p := &part{revision: l.revision, values: l.values}
	for _, t := range list {
		before := t.revision
		if t.changes {
			before--
		}
		if next := p.lastRevision() + 1; before >= next {
			if before-next > maxRevisionGap {
				return fmt.Errorf("no operation is known for revisions %d to %d", next, before)
			}
			l.recordGap(next, before)
			p.addForeignWrites(before)
		}
		p.ops = append(p.ops, t)
		if t.Outcome == harness.Acked {
			l.operations++
		}
	}

	if err := l.linearize(p); err != nil || l.failedPart != nil {
		return err
	}

	l.revision = p.lastRevision()
	for i := range list {
		if list[i].revision > l.cut && l.kept == nil {
			l.kept = maps.Clone(l.values)
		}
		l.values.apply(&list[i])
	}
	return nil
}

// recordGap records revisions that belong to no operation.
func (l *linearization) recordGap(from, to int64) {
	for _, gap := range (revisionSet{}).add(from, to).without(l.covered(l.era)) {
		l.free[l.era] = l.free[l.era].add(gap.from, gap.to)
	}
}

// linearize asks the model for an order of the part.
func (l *linearization) linearize(p *part) error {
	ordered, err := p.isLinearizable()
	if err != nil || ordered {
		return err
	}
	l.failedPart = p
	l.misfit = p.misfit()
	return l.findSuspects()
}

// judgeFinalState checks the final state of every key as one more read. It skips leased keys, because they may expire.
func (l *linearization) judgeFinalState() error {
	if l.ev.Replay == nil { // the last revision is not known
		l.recordGap(l.revision+1, l.revision+maxRevisionGap)
		l.revision += maxRevisionGap
	}

	p := &part{revision: l.revision, values: l.values}
	at := l.sent
	for k, err := range l.ev.Ledger.Keys() {
		if err != nil {
			return fmt.Errorf("the recovered data cannot be read: %w", err)
		}
		if isLeased(&k) {
			continue
		}

		at++
		o := harness.Operation{Client: "at the end", Call: at, Return: at, Effects: []harness.Effect{{Key: k.Key}}}
		p.ops = append(p.ops, modelOp{Operation: o, revision: l.revision, answeredAt: at, read: true, found: k.Final})
		if len(p.ops) < partSize {
			continue
		}
		if err := l.linearize(p); err != nil || l.failedPart != nil {
			return err
		}
		p = &part{revision: l.revision, values: l.values}
	}
	return l.linearize(p)
}

// opsOf yields the operations of one history for the model, in the operation log's order. A write that changed nothing is
// included only if it compared each of its keys, because otherwise the model cannot explain it. Answers of a cluster that was
// neither the first nor the recovered one are left out: that cluster had a history of its own.
func (l *linearization) opsOf(e era) iter.Seq2[modelOp, error] {
	mayDoNothing := func(f harness.Effect) bool { return !f.Guarded || (f.Delete && f.Guard == 0) }

	return func(yield func(modelOp, error) bool) {
		for o, err := range l.ev.Ledger.Operations() {
			if err != nil {
				yield(modelOp{}, fmt.Errorf("the operation log cannot be read: %w", err))
				return
			}

			t := modelOp{Operation: o, revision: o.Revision, changes: o.Effective, answeredAt: o.Return}
			isSerializableRead := o.Read != nil && o.Read.Serializable
			switch at := l.applied[o.ID].in(e); {
			case l.untilOutage && o.Revision > l.cut:
				continue
			case l.omitsLost && e == oldEra && max(at, o.Revision) > l.cut:
				continue
			case o.Outcome == harness.Unknown && at > 0:
				t.revision = at
				t.changes = true
				t.answeredAt = math.MaxInt64
			case o.Outcome != harness.Acked || l.h.eraOf(&o) != e || l.h.isOfInterimCluster(&o):
				continue
			case isSerializableRead && e == newEra && o.Revision <= l.cut:
				continue // a new member that has not caught up answers from the old history
			case o.Read != nil:
				t.Effects = []harness.Effect{{Key: o.Read.Key}}
				t.read = true
				t.found = o.Read.Found
				if isSerializableRead { // it may return the state of any time
					t.Call = 0
					t.Sent = 0
					t.answeredAt = math.MaxInt64
				}
			case !o.Effective && slices.ContainsFunc(o.Effects, mayDoNothing):
				continue
			}
			if !yield(t, nil) {
				return
			}
		}
	}
}
