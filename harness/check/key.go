package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// keyBook holds the writes of one key, grouped by their outcome and their history.
type keyBook struct {
	h     *histories
	key   harness.KeyHistory
	old   []*step // acknowledged changes of the old history, sorted by revision
	anew  []*step // acknowledged changes of the new history, sorted by revision
	loose []*step // writes of unknown outcome
}

// step is an operation and its effect on the key.
type step struct {
	*harness.Operation
	effect harness.Effect
	era    era
}

// leased reports whether a key has a lease. Such a key does not help to find the cut, because it may expire.
func leased(k *harness.KeyHistory) bool {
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
			b.loose = append(b.loose, s)
		case isAckedChange(o) && s.era == old:
			b.old = append(b.old, s)
		case isAckedChange(o) && s.era == renewed:
			b.anew = append(b.anew, s)
		}
	}

	byRevision := func(a, b *step) int { return cmp.Compare(a.Revision, b.Revision) }
	slices.SortFunc(b.old, byRevision)
	slices.SortFunc(b.anew, byRevision)
	return b
}

// puts reports whether a step put the value that the key has at the end. The key must exist.
func (b *keyBook) puts(s *step) bool {
	return !s.effect.Delete && s.effect.Value == b.key.Final.Value
}

// earliest returns the smallest revision at which a step of unknown outcome can have taken effect: after everything
// that was acknowledged before it was sent, and after the revision of its guard.
func (b *keyBook) earliest(s *step) int64 {
	from := max(1, s.effect.Guard+1)
	for _, a := range b.old {
		if a.Return < s.Call {
			from = max(from, a.Revision+1)
		}
	}
	return from
}

// until returns the last revision before the next acknowledged change of the old history.
func (b *keyBook) until(revision int64) int64 {
	for _, a := range b.old {
		if a.Revision > revision {
			return a.Revision - 1
		}
	}
	return math.MaxInt64
}

// cuts returns the cuts of the old history that explain the key's final state. If no cut can explain it, why describes
// the problem.
func (b *keyBook) cuts() (revisions admissible, why string) {
	all := admissible{{0, math.MaxInt64}}
	if len(b.anew) > 0 {
		return all, b.anewWrong()
	}
	if b.key.Final == nil {
		return b.absent(), ""
	}

	found := b.key.Final
	for _, a := range b.old {
		if !b.puts(a) {
			continue
		}
		if a.Revision != found.ModRevision {
			return nil, fmt.Sprintf("%s has mod_revision %d, and the write of its value was acknowledged with %d: %s", found.Key, found.ModRevision, a.Revision, a)
		}
		return admissible{{found.ModRevision, b.until(found.ModRevision)}}, ""
	}

	for _, s := range b.loose {
		if !b.puts(s) {
			continue
		}

		// If the write belongs to the old history, its revision is at most the cut. If it belongs to the new one, its revision
		// is greater. A write that was in flight at the replacement may belong to either.
		var out admissible
		if s.era != old {
			out = b.atGuard(s).meet(admissible{{0, found.ModRevision - 1}})
		}
		from := b.earliest(s)
		if s.era != renewed && found.ModRevision >= from && b.open(s, found.ModRevision) {
			out = out.add(found.ModRevision, b.until(found.ModRevision))
		}

		switch {
		case len(out) > 0:
			return out, ""
		case found.ModRevision < from:
			return nil, fmt.Sprintf("%s has mod_revision %d, and the write of its value was sent after revision %d was acknowledged: %s", found.Key, found.ModRevision, from-1, s)
		}
		return nil, fmt.Sprintf("%s has mod_revision %d, and the write of its value required mod_revision %d, which the key did not have: %s", found.Key, found.ModRevision, s.effect.Guard, s)
	}
	return nil, b.stranger()
}

// stranger describes the origin of a final value that no successful write has put.
func (b *keyBook) stranger() string {
	for i := range b.key.Ops {
		o := &b.key.Ops[i]
		e, _ := o.EffectOn(b.key.Key)
		if e.Delete || e.Value != b.key.Final.Value {
			continue
		}
		if b.h.eraOf(o) == zombie {
			return fmt.Sprintf("%s holds a write that the old cluster acknowledged after it was replaced: %s", b.key.Key, o)
		}
		return fmt.Sprintf("%s holds a write that was refused or had no effect: %s", b.key.Key, o)
	}
	return fmt.Sprintf("%s holds a value that no client wrote, at revision %d", b.key.Key, b.key.Final.ModRevision)
}

// absent returns the cuts at which the key is absent: before it was put, from a delete to the next put, and where a
// delete of unknown outcome may have taken effect.
func (b *keyBook) absent() admissible { return b.absentBut(nil) }

// absentBut is like cutsWhereAbsent, but assumes that one unanswered write had no effect.
func (b *keyBook) absentBut(without *step) admissible {
	var out admissible
	there, from := false, int64(0)
	for _, a := range append(slices.Clone(b.old), nil) {
		to := int64(math.MaxInt64)
		if a != nil {
			to = a.Revision - 1
		}
		if !there {
			out = out.add(from, to)
		} else if deleted, ok := b.deletable(from, a, without); ok {
			if a != nil && a.effect.Guard > 0 {
				to = a.effect.Guard - 1 // the key existed again at that revision, because the guard held
			}
			out = out.add(max(from+1, deleted), to)
		}
		if a != nil {
			there, from = !a.effect.Delete, a.Revision
		}
	}

	// A delete in the new history, if it took effect, acted on the key as the cut left it.
	for _, s := range b.loose {
		if s.effect.Delete && s != without && s.era != old {
			out = out.join(b.atGuard(s))
		}
	}
	return out
}

// anewWrong returns the problem with a key that the new history changed, or "". The key must show the last
// acknowledged change, or a later one of unknown outcome.
func (b *keyBook) anewWrong() string {
	last := b.anew[len(b.anew)-1]
	found := b.key.Final
	for _, s := range b.loose {
		if !b.follows(s, last) {
			continue
		}
		explainsAbsence := found == nil && s.effect.Delete
		explainsValue := found != nil && b.puts(s) && found.ModRevision > last.Revision
		if explainsAbsence || explainsValue {
			return ""
		}
	}

	switch {
	case found == nil && last.effect.Delete:
		return ""
	case found == nil:
		return fmt.Sprintf("%s is gone, and the recovered cluster acknowledged its write: %s", b.key.Key, last)
	case b.puts(last) && found.ModRevision == last.Revision:
		return ""
	}
	return fmt.Sprintf("%s is at revision %d, and the recovered cluster last acknowledged: %s", b.key.Key, found.ModRevision, last)
}

// missing describes the problem with the key if the cut is at this revision.
func (b *keyBook) missing(cut int64) string {
	var last *step
	for _, a := range b.old {
		if a.Revision <= cut {
			last = a
		}
	}

	found := "is absent"
	if f := b.key.Final; f != nil {
		found = fmt.Sprintf("is as of revision %d", f.ModRevision)
		if f.ModRevision > cut {
			return fmt.Sprintf("%s %s, beyond the cut at %d", b.key.Key, found, cut)
		}
	}

	at := fmt.Sprintf("at the cut, revision %d,", cut)
	if cut == math.MaxInt64 {
		at = "at the end"
	}
	if last == nil {
		return fmt.Sprintf("%s %s, and %s no client had written it", b.key.Key, found, at)
	}
	return fmt.Sprintf("%s %s, and %s it should be as of %s", b.key.Key, found, at, last)
}
