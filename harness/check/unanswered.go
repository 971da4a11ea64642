package check

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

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
	// omitsLost is true if the revisions after the cut are not evaluated, because several replaced clusters have used them.
	omitsLost bool

	applied     map[uint64]revisions            // the writes that took effect, or that placeUnseen assumes did, by ID
	unseen      map[string][]*harness.Operation // the writes whose effect was not observed, by key
	read        map[uint64]revisions            // the revisions of the values that clients read, by hash
	lastWatched int64                           // the greatest revision of the old history that the drill's watcher received
	oldUntil    time.Duration                   // from this time on, the watcher may have received another cluster's events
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
	if err := u.readResponses(); err != nil {
		return nil, err
	}

	byOperation := map[uint64]*writeEvidence{}
	for k, err := range ev.Ledger.Keys() {
		if err != nil {
			return nil, err
		}
		u.addKey(&k, byOperation)
	}
	u.assignRevisions(slices.SortedFunc(maps.Values(byOperation), byStrength))
	return u, nil
}

// readResponses collects the values that clients read, and finds the time at which they left the old cluster.
func (u *unanswered) readResponses() error {
	u.read = map[uint64]revisions{}
	u.oldUntil = math.MaxInt64
	if u.h.replaced {
		u.oldUntil = u.h.replacedAt
	}

	for o, err := range u.ev.Ledger.Operations() {
		if err != nil {
			return err
		}
		if u.h.isOfInterimCluster(&o) {
			u.oldUntil = min(u.oldUntil, o.SentAt())
			continue
		}
		if o.Read == nil || o.Read.Found == nil {
			continue
		}
		found := o.Read.Found
		switch e := u.h.eraOf(&o); {
		case found.ModRevision <= u.cut || e == oldEra:
			u.read[found.Value] = revisions{inOld: found.ModRevision}
		case e == newEra:
			u.read[found.Value] = revisions{inNew: found.ModRevision}
		}
	}
	return nil
}

// writeEvidence is the evidence about a write of unknown outcome. A revision is 0 if its source does not show the write.
type writeEvidence struct {
	op      *harness.Operation
	kept    int64 // its revision according to the recovered cluster
	watched int64 // its revision in the old history according to the drill's watcher
}

// hasPut reports whether a write has a put. Values are unique, so such a write cannot be mistaken for another.
func hasPut(o *harness.Operation) bool {
	return slices.ContainsFunc(o.Effects, func(e harness.Effect) bool { return !e.Delete })
}

// addKey adds what the events and the final state of a key show about its writes of unknown outcome.
func (u *unanswered) addKey(k *harness.KeyHistory, byOperation map[uint64]*writeEvidence) {
	var oldEvents []harness.WatchEvent
	for _, e := range k.Seen {
		if e.At < u.oldUntil || e.Revision <= u.cut {
			oldEvents = append(oldEvents, e)
			u.lastWatched = max(u.lastWatched, e.Revision)
		}
	}
	ackedKept, ackedOld := u.ackedRevisions(k)

	for i := range k.Ops {
		o := &k.Ops[i]
		e, _ := o.EffectOn(k.Key)
		if o.Outcome != harness.Unknown || (e.Delete && hasPut(o)) {
			continue
		}
		kept := revisionOfEffect(e, k.Replayed, ackedKept)
		if kept == 0 && k.Final != nil && !e.Delete && k.Final.Value == e.Value {
			kept = k.Final.ModRevision
		}
		watched := revisionOfEffect(e, oldEvents, ackedOld)

		switch w := byOperation[o.ID]; {
		case w == nil:
			byOperation[o.ID] = &writeEvidence{op: o, kept: kept, watched: watched}
		case e.Delete: // all its keys must have been deleted at one revision
			w.kept = ifEqual(w.kept, kept)
			w.watched = ifEqual(w.watched, watched)
		default:
			w.kept = cmp.Or(kept, w.kept)
			w.watched = cmp.Or(watched, w.watched)
		}
	}
}

// ifEqual returns the revision on which a and b agree, or 0.
func ifEqual(a, b int64) int64 {
	if a != b {
		return 0
	}
	return a
}

// ackedRevisions returns the revisions of a key's acknowledged changes in the recovered cluster, and in the old one.
func (u *unanswered) ackedRevisions(k *harness.KeyHistory) (kept, old map[int64]bool) {
	kept = map[int64]bool{}
	old = map[int64]bool{}
	for i := range k.Ops {
		o := &k.Ops[i]
		if !isAckedChange(o) {
			continue
		}
		e := u.h.eraOf(o)
		if e == oldEra {
			old[o.Revision] = true
		}
		if e == newEra || o.Revision <= u.cut {
			kept[o.Revision] = true
		}
	}
	return kept, old
}

// byStrength orders writes by their claim to an event that fits several, as when a client repeats a delete. The event belongs to
// the write that explains most of its revision, and expects the newest state. Of equal writes, the first can have caused
// whatever a later one can.
func byStrength(a, b *writeEvidence) int {
	if hasPut(a.op) != hasPut(b.op) {
		if hasPut(a.op) {
			return -1
		}
		return 1
	}
	return cmp.Or(
		cmp.Compare(len(b.op.Effects), len(a.op.Effects)),
		cmp.Compare(newestGuard(b.op), newestGuard(a.op)),
		cmp.Compare(a.op.Call, b.op.Call),
		cmp.Compare(a.op.ID, b.op.ID),
	)
}

func newestGuard(o *harness.Operation) (revision int64) {
	for _, e := range o.Effects {
		revision = max(revision, e.Guard)
	}
	return revision
}

// assignRevisions sorts the writes into applied and unseen. A delete gets only a revision that no earlier write in the list has.
func (u *unanswered) assignRevisions(writes []*writeEvidence) {
	taken := map[era]map[int64]bool{oldEra: {}, newEra: {}}
	take := func(o *harness.Operation, e era, revision int64) int64 {
		if !hasPut(o) && (taken[e][revision] || !u.h.mayBelongTo(o, e)) {
			return 0
		}
		taken[e][revision] = true
		return revision
	}

	for _, w := range writes {
		var at revisions
		if w.kept > u.cut {
			at.inNew = take(w.op, newEra, w.kept)
		} else {
			at.inOld = take(w.op, oldEra, w.kept)
		}
		if at.inOld == 0 {
			at.inOld = take(w.op, oldEra, w.watched)
		}
		for _, e := range w.op.Effects {
			if !e.Delete {
				at = cmp.Or(at, u.read[e.Value])
			}
		}

		if at != (revisions{}) {
			u.applied[w.op.ID] = at
			continue
		}
		for _, e := range w.op.Effects {
			u.unseen[e.Key] = append(u.unseen[e.Key], w.op)
		}
	}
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
