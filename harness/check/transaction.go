package check

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// transactions checks that multi-key transactions of unknown outcome were applied atomically. A part is a transaction's change
// to one key. Acknowledged transactions need no such check: their parts have one known revision, so any recovery point includes
// all or none of them.
type transactions struct {
	byID map[uint64]*transactionParts
}

// transactionParts holds the observed parts of one transaction.
type transactionParts struct {
	op      harness.Operation
	applied int64 // the mod_revision of the part that is present, or 0 if none is
	missing []missingPart
	deleted []deletedPart
	from    int64 // if it took effect, it was at this revision or later
	wrong   string
}

// missingPart is a part that is missing, and the change that may have replaced it.
type missingPart struct {
	key      string
	modified int64 // the key's mod_revision, or 0 if it is absent
	erasable int64 // for an absent key, the last mod_revision at which another step can have deleted it, or 0 if none can
}

// deletedPart is a part that deletes a key which is absent.
type deletedPart struct {
	key     string
	without revisionSet // recovery points at which the key is absent although this part did nothing
}

// addKey adds the parts that are about one key.
func (t *transactions) addKey(b *keyBook) {
	for _, s := range b.unanswered {
		if len(s.Effects) < 2 {
			continue
		}

		if t.byID == nil {
			t.byID = map[uint64]*transactionParts{}
		}
		p := t.byID[s.ID]
		if p == nil {
			p = &transactionParts{op: *s.Operation}
			t.byID[s.ID] = p
		}
		p.from = max(p.from, b.earliestRevision(s))

		found := b.key.Final
		switch {
		case found != nil && b.wroteFinalValue(s):
			if p.applied != 0 && p.applied != found.ModRevision {
				p.wrong = fmt.Sprintf("its parts have mod_revisions %d and %d", p.applied, found.ModRevision)
			}
			p.applied = found.ModRevision
		case s.effect.Delete && found == nil:
			p.deleted = append(p.deleted, deletedPart{b.key.Key, b.goneWithout(s)})
		case found != nil:
			p.missing = append(p.missing, missingPart{key: b.key.Key, modified: found.ModRevision})
		default:
			p.missing = append(p.missing, missingPart{key: b.key.Key, erasable: b.lastDeletableRevision(s)})
		}
	}
}

// goneWithout returns the recovery points at which an absent key would be absent even without this step.
func (b *keyBook) goneWithout(s *step) revisionSet {
	if len(b.ackedNew) == 0 {
		return b.cutsWhereAbsentWithout(s)
	}
	last := b.ackedNew[len(b.ackedNew)-1]
	mayDeleteLater := func(o *step) bool { return o != s && o.effect.Delete && b.canFollow(o, last) }
	if last.effect.Delete || slices.ContainsFunc(b.unanswered, mayDeleteLater) {
		return revisionSet{{0, math.MaxInt64}}
	}
	return nil
}

// lastDeletableRevision returns the last revision of the key that some step other than this one may have deleted: 0 if none did,
// MaxInt64 if any. A delete of unknown outcome can take effect at any time after it was sent, unless it has a guard.
func (b *keyBook) lastDeletableRevision(s *step) (revision int64) {
	for _, list := range [][]*step{b.ackedOld, b.ackedNew, b.unanswered} {
		for _, o := range list {
			if o.ID == s.ID || !o.effect.Delete {
				continue
			}
			switch {
			case o.Outcome == harness.Unknown && o.effect.Guarded:
				revision = max(revision, o.effect.Guard)
			case o.Outcome == harness.Unknown || o.Return > s.Call:
				return math.MaxInt64
			}
		}
	}
	return revision
}

// listTorn returns the transactions of which only one part can have taken effect, given the possible recovery points.
func (t *transactions) listTorn(cuts revisionSet) []string {
	var out []string
	for _, id := range slices.Sorted(maps.Keys(t.byID)) {
		p := t.byID[id]
		if p.wrong == "" {
			p.wrong = p.describeTorn(cuts)
		}
		if p.wrong != "" {
			out = append(out, fmt.Sprintf("partially applied transaction: %s: %s", p.op, p.wrong))
		}
	}
	return out
}

// describeTorn describes which part is present and which is missing. It returns "" if no part is missing.
func (p *transactionParts) describeTorn(cuts revisionSet) string {
	from := p.applied
	text := fmt.Sprintf("one part was applied at revision %d", p.applied)
	erased := p.applied // a later delete of another part must have found that key at this revision or later
	for _, g := range p.deleted {
		if from == 0 && len(cuts) > 0 && len(cuts.intersect(g.without)) == 0 {
			from = p.from
			text = fmt.Sprintf("nothing else can have deleted %s", g.key)
			erased = 1 // the transaction's revision is not known
		}
	}

	for _, o := range p.missing {
		if from != 0 && o.modified < from && o.erasable < erased {
			return fmt.Sprintf("%s, and %s was last changed at %d", text, o.key, o.modified)
		}
	}
	return ""
}
