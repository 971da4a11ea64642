package check

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// halves collects transactions of unknown outcome that touch several keys, because their parts take effect together.
// (Acknowledged ones share a revision, so the cut keeps or drops them as a whole.)
type halves struct {
	open map[uint64]*parts
}

// parts holds the observed parts of one transaction.
type parts struct {
	op      harness.Operation
	applied int64 // the mod_revision of the part that is present, or 0 if none is
	others  []other
	gone    []gone
	from    int64 // if it took effect, it was at this revision or later
	wrong   string
}

// other is a part that is missing, and the change that may have replaced it.
type other struct {
	key      string
	modified int64 // the key's mod_revision, or 0 if it is absent
	erasable int64 // for an absent key, the last mod_revision at which another step can have deleted it, or 0 if none can
}

// gone is a part that deletes a key which is absent.
type gone struct {
	key     string
	without admissible // cuts at which the key is absent although this part did nothing
}

// key adds the parts that are about one key.
func (h *halves) key(b *keyBook) {
	for _, s := range b.loose {
		if len(s.Effects) < 2 {
			continue
		}

		if h.open == nil {
			h.open = map[uint64]*parts{}
		}
		p := h.open[s.ID]
		if p == nil {
			p = &parts{op: *s.Operation}
			h.open[s.ID] = p
		}
		p.from = max(p.from, b.earliest(s))

		found := b.key.Final
		switch {
		case found != nil && b.puts(s):
			if p.applied != 0 && p.applied != found.ModRevision {
				p.wrong = fmt.Sprintf("its parts have mod_revisions %d and %d", p.applied, found.ModRevision)
			}
			p.applied = found.ModRevision
		case s.effect.Delete && found == nil:
			p.gone = append(p.gone, gone{b.key.Key, b.goneWithout(s)})
		case found != nil:
			p.others = append(p.others, other{key: b.key.Key, modified: found.ModRevision})
		default:
			p.others = append(p.others, other{key: b.key.Key, erasable: b.erased(s)})
		}
	}
}

// goneWithout returns the cuts at which an absent key would be absent even without this step.
func (b *keyBook) goneWithout(s *step) admissible {
	if len(b.anew) == 0 {
		return b.absentBut(s)
	}
	last := b.anew[len(b.anew)-1]
	mayDeleteLater := func(o *step) bool { return o != s && o.effect.Delete && b.follows(o, last) }
	if last.effect.Delete || slices.ContainsFunc(b.loose, mayDeleteLater) {
		return admissible{{0, math.MaxInt64}}
	}
	return nil
}

// erased returns the last revision of the key that some step other than this one may have deleted: 0 if none did,
// MaxInt64 if any. A delete of unknown outcome can take effect at any time after it was sent, unless it has a guard.
func (b *keyBook) erased(s *step) (stood int64) {
	for _, list := range [][]*step{b.old, b.anew, b.loose} {
		for _, o := range list {
			if o.ID == s.ID || !o.effect.Delete {
				continue
			}
			switch {
			case o.Outcome == harness.Unknown && o.effect.Guarded:
				stood = max(stood, o.effect.Guard)
			case o.Outcome == harness.Unknown || o.Return > s.Call:
				return math.MaxInt64
			}
		}
	}
	return stood
}

// torn lists the transactions of which only one part can have taken effect, given the possible cuts.
func (h *halves) torn(cuts admissible) []string {
	var out []string
	for _, id := range slices.Sorted(maps.Keys(h.open)) {
		p := h.open[id]
		if p.wrong == "" {
			p.wrong = p.half(cuts)
		}
		if p.wrong != "" {
			out = append(out, fmt.Sprintf("half a transaction: %s: %s", p.op, p.wrong))
		}
	}
	return out
}

// half describes which part is present and which is missing. It returns "" if no part is missing.
func (p *parts) half(cuts admissible) string {
	from, text := p.applied, fmt.Sprintf("a part is there at revision %d", p.applied)
	erased := p.applied // a later delete of another part must have found that key at this revision or later
	for _, g := range p.gone {
		if from == 0 && len(cuts) > 0 && len(cuts.meet(g.without)) == 0 {
			from, text = p.from, fmt.Sprintf("nothing else can have deleted %s", g.key)
			erased = 1 // the transaction's revision is not known
		}
	}

	for _, o := range p.others {
		if from != 0 && o.modified < from && o.erasable < erased {
			return fmt.Sprintf("%s, and %s was last changed at %d", text, o.key, o.modified)
		}
	}
	return ""
}
