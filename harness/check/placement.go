package check

import (
	"iter"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// A write of unknown outcome can take effect unobserved: the recovered cluster cannot replay the revisions that it has lost or
// compacted, and the drill's watcher misses them if its member hangs. Later responses and the final data can depend on such a
// write. So if an operation (the misfit) cannot be linearized, these writes are tentatively placed at free revisions of the old
// history. If that finds no order, the misfit is a violation only if no such write can explain it.

// maxPlacements bounds how often the operation log is evaluated again.
const maxPlacements = 64

// suspect is an unseen write that might explain the misfit.
type suspect struct {
	write *harness.Operation
	inOld revisionSet // the revisions of the old history that it may have
}

// findSuspects finds the unseen writes that can have changed the misfit's result.
func (l *linearization) findSuspects() error {
	for _, e := range l.misfit.Effects {
		for _, write := range l.unseen[e.Key] {
			if _, placed := l.applied[write.ID]; placed { // its place is only assumed
				l.suspects = append(l.suspects, suspect{write: write})
				continue
			}
			if !l.misfit.mayDependOn(write, e) {
				continue
			}

			inOld, err := l.possibleRevisions(write, oldEra)
			if err != nil {
				return err
			}
			inNew, err := l.possibleRevisions(write, newEra)
			if err != nil {
				return err
			}
			if len(inOld)+len(inNew) > 0 {
				l.suspects = append(l.suspects, suspect{write, inOld})
			}
		}
	}
	return nil
}

// mayDependOn reports whether an unseen write can decide the result of one effect. No read has returned its value, or it would
// not be unseen.
func (t modelOp) mayDependOn(write *harness.Operation, e harness.Effect) bool {
	if t.read {
		unseen, _ := write.EffectOn(e.Key)
		return t.found == nil && unseen.Delete
	}
	return write.Call <= t.answeredAt && (e.Guarded || e.Delete)
}

// possibleRevisions returns the free revisions of a history that follow the write's call, and lead to the misfit.
func (l *linearization) possibleRevisions(write *harness.Operation, e era) (revisionSet, error) {
	if len(l.free[e]) == 0 || !l.h.mayBelongTo(write, e) {
		return nil, nil
	}

	before := newestGuard(write)
	for t, err := range l.opsOf(e) {
		if err != nil {
			return nil, err
		}
		if t.answeredAt < write.Call {
			before = max(before, t.revision)
		}
	}

	last := l.misfit.revision
	if e != l.era {
		last = l.cut
	}
	return l.free[e].intersect(revisionSet{}.add(before+1, last)), nil
}

// placeUnseen returns the linearization with the unseen writes that give it an order, or with a violation in the new history
// that no placement affects. It returns nil if it finds neither.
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
		if next.judge() != nil || !next.gotBeyond(l, write) {
			continue
		}
		if next.era == newEra && next.isViolated() && !next.dependsOnUnseen() {
			return next
		}
		if ordered := next.placeUnseen(tries); ordered != nil {
			return ordered
		}
	}
	return nil
}

// dependsOnUnseen reports whether the misfit has a key with an unseen write of the old history. Other placements might then
// avoid it.
func (l *linearization) dependsOnUnseen() bool {
	mayBeOld := func(write *harness.Operation) bool { return l.h.mayBelongTo(write, oldEra) }
	return slices.ContainsFunc(l.misfit.Effects, func(e harness.Effect) bool { return slices.ContainsFunc(l.unseen[e.Key], mayBeOld) })
}

// placements yields the unseen writes that may explain the misfit, each with the revisions that it may have. If the misfit
// compared the write's key successfully, only the compared revision is tried.
func (l *linearization) placements() iter.Seq2[*harness.Operation, int64] {
	return func(yield func(*harness.Operation, int64) bool) {
		for _, s := range l.suspects {
			possible := s.inOld
			for _, e := range l.misfit.Effects {
				if _, changed := s.write.EffectOn(e.Key); changed && l.misfit.changes && e.Guard > 0 {
					possible = possible.intersect(revisionSet{{e.Guard, e.Guard}})
				}
			}
			for _, gap := range possible {
				for revision := gap.from; revision <= gap.to; revision++ {
					if !yield(s.write, revision) {
						return
					}
				}
			}
		}
	}
}

// withWriteAt returns a new linearization, in which the write took effect at a revision of the old history.
func (l *linearization) withWriteAt(write *harness.Operation, revision int64) *linearization {
	u := *l.unanswered
	u.applied = maps.Clone(u.applied)
	u.applied[write.ID] = revisions{inOld: revision}
	return newLinearization(&u)
}

// gotBeyond reports whether placing write resolved the misfit of before: the history is now linearizable, or fails at a
// different operation that is not earlier.
func (l *linearization) gotBeyond(before *linearization, write *harness.Operation) bool {
	switch {
	case l.failedPart == nil:
		return true
	case l.misfit.ID == write.ID:
		return false
	case l.era != before.era:
		return l.era == newEra
	}
	// The reads of the final state have no IDs, and differ in their keys.
	isSameOperation := l.misfit.ID == before.misfit.ID && slices.Equal(l.misfit.Effects, before.misfit.Effects)
	return !isSameOperation && l.misfit.revision >= before.misfit.revision
}
