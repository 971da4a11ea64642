package check

import (
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// unanswered determines which writes of unknown outcome took effect. A write took effect if a watcher, a read or the final dump
// shows it.
//
// Revisions without an operation belong to other clients: Kubernetes writes, a runbook tests etcd, a lease runs out. If no
// watcher covers such a revision, it may also belong to an unobserved write.
type unanswered struct {
	ev  *harness.Evidence
	h   *histories
	cut int64 // the last revision that was kept; MaxInt64 if history was never replaced

	applied     map[uint64]revisions            // the writes that took effect, or that placeUnseen assumes did, by ID
	unseen      map[string][]*harness.Operation // the writes whose effect was not observed, by key
	read        map[uint64]revisions            // the revisions of the values that clients read, by hash
	lastWatched int64                           // the greatest revision of the old history that the drill's watcher received
}

// revisions holds the revision at which a write took effect before the recovery (inOld) and after it (inNew), or 0 if it did
// not. Both may be set for a write that took effect just before the old cluster stopped.
type revisions struct{ inOld, inNew int64 }

func (r revisions) in(e era) int64 {
	if e == newEra {
		return r.inNew
	}
	return r.inOld
}

func findUnanswered(ev *harness.Evidence, h *histories, cut int64) (*unanswered, error) {
	u := &unanswered{ev: ev, h: h, cut: cut, applied: map[uint64]revisions{}, unseen: map[string][]*harness.Operation{}}
	u.read = map[uint64]revisions{}
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return nil, err
		}
		if o.Read == nil || o.Read.Found == nil {
			continue
		}
		if found := o.Read.Found; found.ModRevision <= cut || h.eraOf(&o) == oldEra {
			u.read[found.Value] = revisions{inOld: found.ModRevision}
		} else {
			u.read[found.Value] = revisions{inNew: found.ModRevision}
		}
	}

	byOperation := map[uint64]*writeEvidence{}
	for k, err := range ev.Ledger.Keys() {
		if err != nil {
			return nil, err
		}
		for i := range k.Seen {
			if u.isOld(&k.Seen[i]) {
				u.lastWatched = max(u.lastWatched, k.Seen[i].Revision)
			}
		}

		claimed := map[int64]bool{} // revisions of the key's acknowledged changes
		for i := range k.Ops {
			if o := &k.Ops[i]; isAckedChange(o) {
				claimed[o.Revision] = true
			}
		}
		for i := range k.Ops {
			o := &k.Ops[i]
			if o.Outcome != harness.Unknown {
				continue
			}
			if byOperation[o.ID] == nil {
				byOperation[o.ID] = &writeEvidence{op: o}
			}
			byOperation[o.ID].add(o, k.Key, u.effect(&k, o, claimed))
		}
	}

	for _, id := range slices.Sorted(maps.Keys(byOperation)) {
		s := byOperation[id]
		if s.sure || s.keys == len(s.op.Effects) {
			u.applied[id] = s.at
			continue
		}
		for _, e := range s.op.Effects {
			u.unseen[e.Key] = append(u.unseen[e.Key], s.op)
		}
	}
	return u, nil
}

// writeEvidence is the evidence about a write of unknown outcome.
type writeEvidence struct {
	op   *harness.Operation
	at   revisions
	keys int  // number of keys on which the write may have taken effect
	sure bool // its value was seen, and no other write has that value
}

func (s *writeEvidence) add(o *harness.Operation, key string, at revisions) {
	if at == (revisions{}) {
		return
	}
	s.keys++
	if e, _ := o.EffectOn(key); !e.Delete || !s.sure {
		s.at = at
		s.sure = !e.Delete
	}
}

// effect returns the revisions at which a write of unknown outcome changed a key.
func (u *unanswered) effect(k *harness.KeyHistory, o *harness.Operation, claimed map[int64]bool) (at revisions) {
	e, _ := o.EffectOn(k.Key)
	kept := revisionOfEffect(e, k.Replayed, claimed)
	wroteFinalValue := k.Final != nil && !e.Delete && k.Final.Value == e.Value
	if kept == 0 && wroteFinalValue {
		kept = k.Final.ModRevision
	}
	if kept > u.cut {
		at.inNew = kept
	} else {
		at.inOld = kept
	}

	if at.inOld == 0 {
		at.inOld = revisionOfEffect(e, slices.DeleteFunc(slices.Clone(k.Seen), func(seen harness.WatchEvent) bool { return !u.isOld(&seen) }), claimed)
	}
	if at == (revisions{}) && !e.Delete {
		at = u.read[e.Value]
	}
	return at
}

// revisionOfEffect returns the revision of the event that the effect caused, or 0. A put is recognised by its value, which is
// unique. A delete is recognised by the revision in its guard.
func revisionOfEffect(e harness.Effect, events []harness.WatchEvent, claimed map[int64]bool) int64 {
	before := int64(0)
	for _, seen := range events {
		isSamePut := !e.Delete && !seen.Delete && seen.Value == e.Value
		isUnclaimedDelete := e.Delete && seen.Delete && !claimed[seen.Revision]
		guardFits := before == e.Guard || (before == 0 && e.Guard < seen.Revision)
		if isSamePut || (isUnclaimedDelete && guardFits) {
			return seen.Revision
		}
		before = seen.Revision
	}
	return 0
}

// isOld reports whether an event of the drill's watcher belongs to the old history.
func (u *unanswered) isOld(e *harness.WatchEvent) bool {
	return !u.h.replaced || e.At < u.h.replacedAt || e.Revision <= u.cut
}

// covered returns the revisions of one history at which a watcher of the traffic's keys would have received a write.
func (u *unanswered) covered(e era) revisionSet {
	replayed := interval{1, 0}
	watched := interval{1, 0}
	if r := u.ev.Replay; r != nil {
		replayed = interval{r.From, r.To}
	}
	if e == newEra {
		return revisionSet{}.add(max(replayed.from, u.cut+1), replayed.to)
	}
	if u.ev.Watcher.Opened {
		watched = interval{u.ev.Watcher.From, u.lastWatched}
	}
	return revisionSet{}.add(replayed.from, min(replayed.to, u.cut)).union(revisionSet{}.add(watched.from, watched.to))
}
