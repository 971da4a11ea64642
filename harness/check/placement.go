package check

import (
	"iter"
	"maps"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maxPlacements bounds how often the old history is evaluated again.
const maxPlacements = 64

// judgeOldHistory evaluates the history before the recovery.
//
// A write of unknown outcome can take effect unobserved in the revisions that the recovery lost: the recovered cluster cannot
// replay them, and the drill's watcher misses them if its member hangs. Later responses can depend on such a write. So if an
// operation (the misfit) cannot be linearized, these writes are tentatively placed at lost revisions that belong to no known
// operation. A placement is accepted only if the whole old history becomes linearizable. It remains an assumption, so a misfit
// on the same key after the recovery is still inconclusive.
func (l *linearization) judgeOldHistory() error {
	if err := l.judgeHistory(oldEra); err != nil {
		return err
	}
	tries := maxPlacements
	if ordered := l.placeUnseen(&tries); ordered != nil {
		*l = *ordered
	}
	return nil
}

// placeUnseen returns the old history with the unseen writes that give it an order, or nil if it finds none.
func (l *linearization) placeUnseen(tries *int) *linearization {
	if l.failedPart == nil {
		return l
	}
	for write, revision := range l.placements() {
		*tries--
		if *tries < 0 {
			return nil
		}
		next := l.withWriteAt(write, revision)
		if next.judgeHistory(oldEra) != nil || !next.gotBeyond(l.misfit, write) {
			continue
		}
		if ordered := next.placeUnseen(tries); ordered != nil {
			return ordered
		}
	}
	return nil
}

// placements yields the unseen writes that may explain the misfit, each with the revisions that it may have.
func (l *linearization) placements() iter.Seq2[*harness.Operation, int64] {
	return func(yield func(*harness.Operation, int64) bool) {
		for _, write := range l.suspects {
			if _, placed := l.applied[write.ID]; placed || write.Call > l.misfit.Return {
				continue
			}
			for _, gap := range l.gaps.intersect(l.possibleRevisions(write)) {
				for revision := gap.from; revision <= gap.to; revision++ {
					if !l.covered.has(revision) && !yield(write, revision) {
						return
					}
				}
			}
		}
	}
}

// possibleRevisions returns the lost revisions from the write's call up to the misfit. If the misfit compared the write's key
// successfully, only the compared revision is possible.
func (l *linearization) possibleRevisions(write *harness.Operation) revisionSet {
	if l.misfit.revision <= l.cut {
		return nil
	}

	before := l.cut
	for t, err := range l.opsOf(oldEra) {
		if err != nil {
			return nil
		}
		if t.answeredAt < write.Call {
			before = max(before, t.revision)
		}
	}

	lost := revisionSet{}.add(before+1, l.misfit.revision)
	for _, e := range l.misfit.Effects {
		if _, changed := write.EffectOn(e.Key); changed && l.misfit.changes && e.Guard > 0 {
			return lost.intersect(revisionSet{}.add(e.Guard, e.Guard))
		}
	}
	return lost
}

// withWriteAt returns a new linearization, in which the write took effect at a revision of the old history.
func (l *linearization) withWriteAt(write *harness.Operation, revision int64) *linearization {
	u := *l.unanswered
	u.applied = maps.Clone(u.applied)
	u.applied[write.ID] = revisions{inOld: revision}
	return &linearization{ev: l.ev, h: l.h, unanswered: &u, values: values{}, hidden: l.hidden}
}

// gotBeyond reports whether placing write resolved misfit: the history is now linearizable, or fails at a different operation
// that is not earlier.
func (l *linearization) gotBeyond(misfit modelOp, write *harness.Operation) bool {
	if l.failedPart == nil {
		return true
	}
	isAnotherOperation := l.misfit.ID != misfit.ID && l.misfit.ID != write.ID
	return isAnotherOperation && l.misfit.revision >= misfit.revision
}
