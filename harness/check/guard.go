package check

import (
	"math"
	"slices"
)

// This file decides when an unanswered write can have taken effect. The old history is the cluster's revisions before
// a restore, and the new history is those after it. For example, the operation log has three writes of a key:
//
//	put "a"                          acknowledged with revision 5
//	if mod_revision is 5, put "b"    no answer
//	put "c"                          acknowledged with revision 9
//
// The comparison in the second write is its guard. Without a guard, the write could take effect at any time after it was
// sent, or never. With the guard, it can take effect only while the key still has revision 5. Suppose that the key has the
// value "b" at the end:
//
//   - With mod_revision 7, the write took effect before "c", and a restore has lost "c". The recovery point, or cut,
//     is revision 7 or 8.
//     If the write may have reached the new history, cuts 5 and 6 explain the key too.
//   - With mod_revision 12, the write cannot belong to the old history, where its guard fails since revision 9. If it may
//     have reached the new history, any cut from 5 to 8 explains the key. Otherwise the key is a violation.
//
// A guard of 0 requires that the key is absent. If another unanswered write may have changed the key, its revision is not
// known, and so it may be the one that a guard requires.

// earliestDelete reports whether an unanswered delete can have taken effect in the old history between the acknowledged
// put with this revision and the next acknowledged change, and returns its earliest revision. next is nil if there is no such
// change. The step ignored does not count.
func (b *keyBook) earliestDelete(put int64, next, ignored *step) (from int64, ok bool) {
	if next != nil && next.effect.Guarded && next.effect.Guard == put {
		return 0, false // the guard of next held, so nothing had changed the key since the put
	}

	from = math.MaxInt64
	for _, s := range b.unanswered {
		if !s.effect.Delete || s == ignored || s.era == newEra {
			continue
		}
		if s.effect.Guarded && !b.guardCanHoldBetween(s, put, next) {
			continue
		}
		from = min(from, b.earliestRevision(s))
		ok = true
	}
	return from, ok
}

// guardCanHoldBetween reports whether the key can have had the revision that the guard of s requires, between an acknowledged
// put of the old history and the next acknowledged change, which may be nil.
func (b *keyBook) guardCanHoldBetween(s *step, put int64, next *step) bool {
	guard := s.effect.Guard
	tooEarly := guard < put
	tooLate := next != nil && guard >= next.Revision
	if tooEarly || tooLate {
		return false
	}
	return guard == put || b.hasOtherUnansweredPut(s, newEra)
}

// hasOtherUnansweredPut reports whether an unanswered put other than s can have set the key's revision. Puts that certainly
// belong to the excluded history do not count.
func (b *keyBook) hasOtherUnansweredPut(s *step, excluded era) bool {
	return slices.ContainsFunc(b.unanswered, func(o *step) bool { return o != s && !o.effect.Delete && o.era != excluded })
}

// canTakeEffectAt reports whether an unanswered put can have taken effect at a revision of the old history.
func (b *keyBook) canTakeEffectAt(s *step, revision int64) bool {
	if !s.effect.Guarded {
		return true
	}
	if guard := s.effect.Guard; guard > 0 {
		return b.unchangedUntil(guard) >= revision
	}
	return b.cutsWhereAbsentWithout(s).has(revision - 1)
}

// cutsThatAllow returns the cuts after which an unanswered write can take effect in the new history. It assumes that no
// acknowledged write of the new history has changed the key.
func (b *keyBook) cutsThatAllow(s *step) revisionSet {
	switch e := s.effect; {
	case !e.Guarded || b.hasOtherUnansweredPut(s, oldEra):
		return revisionSet{{0, math.MaxInt64}}
	case e.Guard > 0:
		return revisionSet{{e.Guard, b.unchangedUntil(e.Guard)}}
	case e.Delete:
		return nil // the guard requires an absent key, so there is nothing to delete
	}
	return b.cutsWhereAbsentWithout(s)
}

// canFollow reports whether an unanswered write can have taken effect after last, which is the last acknowledged change of
// the key in the new history.
func (b *keyBook) canFollow(s, last *step) bool {
	switch e := s.effect; {
	case s.era == oldEra:
		return false
	case !e.Guarded || e.Guard == last.Revision:
		return true
	case e.Guard > 0:
		return e.Guard > last.Revision && b.hasOtherUnansweredPut(s, oldEra)
	case e.Delete:
		return false // the guard requires an absent key, so there is nothing to delete
	}

	// The put requires an absent key, so a delete must have come first.
	return last.effect.Delete || slices.ContainsFunc(b.unanswered, func(o *step) bool { return o.effect.Delete && b.canFollow(o, last) })
}
