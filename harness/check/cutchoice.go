package check

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maxCuts bounds the recovery points that are tried. They differ by the writes that were in flight, which are far fewer.
const maxCuts = 256

// linearizeAtAnyCut returns the most favourable linearization. The final data often fits several recovery points: a delete
// leaves no revision behind, and a write that was in flight may belong to either history. So an order at one of them is a pass,
// and only a violation at all of them is a violation.
func linearizeAtAnyCut(ev *harness.Evidence, h *histories) (*linearization, error) {
	cuts := []int64{math.MaxInt64}
	if h.replaced {
		c, err := findCut(ev, h, interval{0, math.MaxInt64})
		if err == nil {
			cuts, err = cutsToTry(ev, c)
		}
		if err != nil {
			return nil, fmt.Errorf("the recovered data cannot be read: %w", err)
		}
	}

	var best *linearization
	var unevaluated error
	tries := maxPlacements
	for i, cut := range cuts {
		if i == maxCuts {
			return nil, fmt.Errorf("the final data fits %d recovery points, and none of the first %d is linearizable", len(cuts), maxCuts)
		}
		switch l, err := linearizeAt(ev, h, cut, &tries); {
		case err != nil:
			unevaluated = cmp.Or(unevaluated, err)
		case l.failedPart == nil:
			return l, nil
		case best == nil || (best.isViolated() && !l.isViolated()):
			best = l
		}
	}
	return best, unevaluated
}

// linearizeAt evaluates the operation log for one recovery point. tries is the number of placements that are left.
func linearizeAt(ev *harness.Evidence, h *histories, cut int64, tries *int) (*linearization, error) {
	u, err := findUnanswered(ev, h, cut)
	if err != nil {
		return nil, fmt.Errorf("the recovered data cannot be read: %w", err)
	}
	l := newLinearization(u)
	err = l.judge()
	failsInLostPart := l.era == oldEra && (err != nil || l.misfit.revision > cut)
	if failsInLostPart && h.mayHaveServedInterim(ev) {
		u.omitsLost = true
		l = newLinearization(u)
		err = l.judge()
	}
	if err != nil {
		return nil, err
	}
	return cmp.Or(l.placeUnseen(tries), l), nil
}

// isViolated reports whether there is a misfit that no unseen write can explain.
func (l *linearization) isViolated() bool { return l.failedPart != nil && len(l.suspects) == 0 }

// cutsToTry returns recovery points that explain the final data. Those of backups and survivors come first, because they are
// the likeliest. Between two known changes, only the first and the last revision are tried.
func cutsToTry(ev *harness.Evidence, c *cut) ([]int64, error) {
	candidates := map[int64]bool{}
	addChange := func(revision int64) {
		if c.revisions.has(revision) {
			candidates[revision-1] = true
			candidates[revision] = true
		}
	}

	earliest := min(c.surviving, c.greatest) // the closest guess if no revision explains the data
	if len(c.revisions) > 0 {
		earliest = c.revisions[0].from
	}
	for k, err := range ev.Ledger.Keys() {
		if err != nil {
			return nil, err
		}
		earliest = max(earliest, c.lastKeptWrite(&k))
		for _, revision := range changesOf(&k) {
			addChange(revision)
		}
	}

	latest := max(earliest, c.greatest) + maxRevisionGap // later revisions are those of a bump
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return nil, err
		}
		if o.Read != nil && o.Read.Found != nil {
			addChange(o.Read.Found.ModRevision)
		}
		mayLag := o.Read != nil && o.Read.Serializable
		if o.Outcome == harness.Acked && c.eraOf(&o) == newEra && !mayLag {
			latest = min(latest, o.Revision)
		}
	}

	possible := c.revisions.intersect(revisionSet{}.add(earliest, latest))
	if len(possible) == 0 {
		return []int64{earliest}, nil
	}
	for _, i := range possible {
		candidates[i.from] = true
		candidates[i.to] = true
	}

	sources := sourceRevisions(ev)
	for _, revision := range sources {
		delete(candidates, revision)
	}
	cuts := slices.Concat(sources, slices.Sorted(maps.Keys(candidates)))
	return slices.DeleteFunc(cuts, func(revision int64) bool { return !possible.has(revision) }), nil
}

// sourceRevisions returns the revisions of the backups and the survivors, the newest first.
func sourceRevisions(ev *harness.Evidence) (list []int64) {
	for _, b := range ev.Backups {
		list = append(list, b.Revision)
	}
	for _, s := range ev.Survivors {
		list = append(list, s.Revision)
	}
	slices.Sort(list)
	slices.Reverse(list)
	return slices.Compact(list)
}

// changesOf returns the revisions at which a key is known to have changed, in either history.
func changesOf(k *harness.KeyHistory) (list []int64) {
	for i := range k.Ops {
		if o := &k.Ops[i]; isAckedChange(o) {
			list = append(list, o.Revision)
		}
	}
	for _, e := range slices.Concat(k.Seen, k.Replayed) {
		list = append(list, e.Revision)
	}
	if k.Final != nil {
		list = append(list, k.Final.ModRevision)
	}
	return list
}

// lastKeptWrite returns the revision of the last put of a key that clients saw in the old cluster, and that the recovered
// cluster shows too. It returns 0 if there is none. A delete proves nothing, because another one may have the same revision.
func (h *histories) lastKeptWrite(k *harness.KeyHistory) (revision int64) {
	for _, e := range k.Seen {
		isFinalValue := k.Final != nil && k.Final.Value == e.Value && k.Final.ModRevision == e.Revision
		if isFinalValue && e.At < h.replacedAt {
			revision = e.Revision
		}
	}
	for i := range k.Ops {
		o := &k.Ops[i]
		e, _ := o.EffectOn(k.Key)
		isItsEvent := func(r harness.WatchEvent) bool {
			return r.Revision == o.Revision && !e.Delete && r.Value == e.Value
		}
		if isAckedChange(o) && h.eraOf(o) == oldEra && slices.ContainsFunc(k.Replayed, isItsEvent) {
			revision = max(revision, o.Revision)
		}
	}
	return revision
}
