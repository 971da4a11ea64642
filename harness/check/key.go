package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// keyBook holds the writes of one key, grouped by their outcome and by whether they went to the cluster before the recovery
// (the old history) or after it (the new history). It determines the recovery points that are consistent with the key's final
// state.
type keyBook struct {
	h          *histories
	key        harness.KeyHistory
	ackedOld   []*step // acknowledged changes of the old history, sorted by revision
	ackedNew   []*step // acknowledged changes of the new history, sorted by revision
	unanswered []*step // writes of unknown outcome
}

// step is an operation and its effect on the key.
type step struct {
	*harness.Operation
	effect harness.Effect
	era    era
}

// isLeased reports whether a key has a lease. Such a key does not help to find the recovery point, because it may expire.
func isLeased(k *harness.KeyHistory) bool {
	return slices.ContainsFunc(k.Ops, func(o harness.Operation) bool { return o.Kind == harness.LeaseOp })
}

// bookOf groups the writes of a key.
func (h *histories) bookOf(k harness.KeyHistory) *keyBook {
	b := &keyBook{h: h, key: k}
	for i := range k.Ops {
		o := &k.Ops[i]
		e, _ := o.EffectOn(k.Key)
		s := &step{o, e, h.eraOf(o)}
		switch {
		case o.Outcome == harness.Unknown:
			b.unanswered = append(b.unanswered, s)
		case isAckedChange(o) && s.era == oldEra:
			b.ackedOld = append(b.ackedOld, s)
		case isAckedChange(o) && s.era == newEra:
			b.ackedNew = append(b.ackedNew, s)
		}
	}

	byRevision := func(a, b *step) int { return cmp.Compare(a.Revision, b.Revision) }
	slices.SortFunc(b.ackedOld, byRevision)
	slices.SortFunc(b.ackedNew, byRevision)
	return b
}

// wroteFinalValue reports whether a step put the value that the key has at the end. The key must exist.
func (b *keyBook) wroteFinalValue(s *step) bool {
	return !s.effect.Delete && s.effect.Value == b.key.Final.Value
}

// earliestRevision returns the smallest revision at which a step of unknown outcome can have taken effect: after everything
// that was acknowledged before it was sent, and after the revision of its guard.
func (b *keyBook) earliestRevision(s *step) int64 {
	from := max(1, s.effect.Guard+1)
	for _, a := range b.ackedOld {
		if a.Return < s.Call {
			from = max(from, a.Revision+1)
		}
	}
	return from
}

// unchangedUntil returns the last revision before the next acknowledged change of the old history.
func (b *keyBook) unchangedUntil(revision int64) int64 {
	for _, a := range b.ackedOld {
		if a.Revision > revision {
			return a.Revision - 1
		}
	}
	return math.MaxInt64
}

// cuts returns the recovery points of the old history that explain the key's final state. If no recovery point can explain it,
// why describes the problem.
func (b *keyBook) cuts() (revisions revisionSet, why string) {
	all := revisionSet{{0, math.MaxInt64}}
	if len(b.ackedNew) > 0 {
		return all, b.problemInNewHistory()
	}
	if b.key.Final == nil {
		return b.cutsWhereAbsent(), ""
	}

	found := b.key.Final
	for _, a := range b.ackedOld {
		if !b.wroteFinalValue(a) {
			continue
		}
		if a.Revision != found.ModRevision {
			return nil, fmt.Sprintf("%s has mod_revision %d, but the write of its value was acknowledged with revision %d: %s",
				found.Key, found.ModRevision, a.Revision, a)
		}
		return revisionSet{{found.ModRevision, b.unchangedUntil(found.ModRevision)}}, ""
	}

	for _, s := range b.unanswered {
		if !b.wroteFinalValue(s) {
			continue
		}

		// If the write belongs to the old history, its revision is at most the recovery point. If it belongs to the new one,
		// its revision is greater. A write that was in flight at the replacement may belong to either.
		var out revisionSet
		if s.era != oldEra {
			out = b.cutsThatAllow(s).intersect(revisionSet{{0, found.ModRevision - 1}})
		}
		from := b.earliestRevision(s)
		if s.era != newEra && found.ModRevision >= from && b.canTakeEffectAt(s, found.ModRevision) {
			out = out.add(found.ModRevision, b.unchangedUntil(found.ModRevision))
		}

		switch {
		case len(out) > 0:
			return out, ""
		case found.ModRevision < from:
			return nil, fmt.Sprintf("%s has mod_revision %d, but the write of its value was sent after revision %d was acknowledged: %s",
				found.Key, found.ModRevision, from-1, s)
		}
		return nil, fmt.Sprintf("%s has mod_revision %d, but the write of its value required mod_revision %d, which the key did not have: %s",
			found.Key, found.ModRevision, s.effect.Guard, s)
	}
	return nil, b.describeUnexpectedValue()
}

// describeUnexpectedValue describes the origin of a final value that no successful write has put.
func (b *keyBook) describeUnexpectedValue() string {
	for i := range b.key.Ops {
		o := &b.key.Ops[i]
		e, _ := o.EffectOn(b.key.Key)
		if e.Delete || e.Value != b.key.Final.Value {
			continue
		}
		if b.h.eraOf(o) == zombieEra {
			return fmt.Sprintf("%s holds a write that the old cluster acknowledged after it was replaced: %s", b.key.Key, o)
		}
		return fmt.Sprintf("%s holds a write that was refused or had no effect: %s", b.key.Key, o)
	}
	return fmt.Sprintf("%s holds a value that no client wrote, at revision %d", b.key.Key, b.key.Final.ModRevision)
}

// cutsWhereAbsent returns the recovery points at which the key is absent: before it was put, from a delete to the next put, and
// where a delete of unknown outcome may have taken effect.
func (b *keyBook) cutsWhereAbsent() revisionSet { return b.cutsWhereAbsentWithout(nil) }

// cutsWhereAbsentWithout is like cutsWhereAbsent, but assumes that one unanswered write had no effect.
func (b *keyBook) cutsWhereAbsentWithout(without *step) revisionSet {
	var out revisionSet
	exists := false
	from := int64(0)
	for _, a := range append(slices.Clone(b.ackedOld), nil) {
		to := int64(math.MaxInt64)
		if a != nil {
			to = a.Revision - 1
		}
		if !exists {
			out = out.add(from, to)
		} else if deleted, ok := b.earliestDelete(from, a, without); ok {
			if a != nil && a.effect.Guard > 0 {
				to = a.effect.Guard - 1 // the key existed again at that revision, because the guard held
			}
			out = out.add(max(from+1, deleted), to)
		}
		if a != nil {
			exists = !a.effect.Delete
			from = a.Revision
		}
	}

	// A delete in the new history, if it took effect, acted on the key's state at the recovery point.
	for _, s := range b.unanswered {
		if s.effect.Delete && s != without && s.era != oldEra {
			out = out.union(b.cutsThatAllow(s))
		}
	}
	return out
}

// problemInNewHistory returns the problem with a key that the new history changed, or "". The key must show the last
// acknowledged change, or a later one of unknown outcome.
func (b *keyBook) problemInNewHistory() string {
	last := b.ackedNew[len(b.ackedNew)-1]
	found := b.key.Final
	for _, s := range b.unanswered {
		if !b.canFollow(s, last) {
			continue
		}
		explainsAbsence := found == nil && s.effect.Delete
		explainsValue := found != nil && b.wroteFinalValue(s) && found.ModRevision > last.Revision
		if explainsAbsence || explainsValue {
			return ""
		}
	}

	switch {
	case found == nil && last.effect.Delete:
		return ""
	case found == nil:
		return fmt.Sprintf("%s is missing, although the recovered cluster acknowledged its write: %s", b.key.Key, last)
	case b.wroteFinalValue(last) && found.ModRevision == last.Revision:
		return ""
	}
	return fmt.Sprintf("%s is at revision %d, but the last write that the recovered cluster acknowledged is: %s", b.key.Key, found.ModRevision, last)
}

// problemAtCut describes the problem with the key if the recovery point is at this revision.
func (b *keyBook) problemAtCut(cut int64) string {
	var last *step
	for _, a := range b.ackedOld {
		if a.Revision <= cut {
			last = a
		}
	}

	found := "is absent"
	if f := b.key.Final; f != nil {
		found = fmt.Sprintf("is at revision %d", f.ModRevision)
		if f.ModRevision > cut {
			return fmt.Sprintf("%s %s, which is after the recovery point (revision %d)", b.key.Key, found, cut)
		}
	}

	at := fmt.Sprintf("at the recovery point (revision %d)", cut)
	if cut == math.MaxInt64 {
		at = "at the end"
	}
	if last == nil {
		return fmt.Sprintf("%s %s, but %s no client had written it", b.key.Key, found, at)
	}
	return fmt.Sprintf("%s %s, but %s it should reflect %s", b.key.Key, found, at, last)
}
