package check

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// era identifies the history, or sequence of revisions, that an operation belongs to. A restore or forced restart ends the old
// history, and begins the new one. In a drill without either, all operations belong to the old history.
type era uint8

const (
	oldEra     era = iota
	unknownEra     // the operation was in flight when the history was replaced, and may belong to either
	newEra
	zombieEra // acknowledged after the replacement, by a cluster that is not the recovered one
)

// histories summarizes the writes of the old and the new history, and determines which history an operation belongs to.
type histories struct {
	replaced   bool
	replacedAt time.Duration
	clusters   []uint64 // IDs of the recovered cluster, as its members report it
	original   uint64   // ID of the cluster before the fault, or 0 if it is unknown

	acked             int64         // number of acknowledged changes by writers and probes in the old history
	greatest          int64         // the greatest revision of those changes
	firstNew          int64         // the smallest acknowledged revision of the new history; MaxInt64 if it acknowledged no write
	zombies           int64         // number of acknowledged changes in zombieEra
	ackedBeforeStrike int64         // the part of acked that was acknowledged before the fault
	lastOld           time.Duration // time of the last acknowledgement that certainly belongs to the old history

	spanning  map[uint64]era      // the history of each acknowledged operation that was in flight at the replacement, by ID
	undecided []harness.Operation // the operations in flight whose history could not be determined
}

// isAckedChange reports whether an operation was acknowledged, and changed the store. A read or a failed compare changes nothing.
func isAckedChange(o *harness.Operation) bool { return o.Outcome == harness.Acked && o.Effective }

// eraOf returns the history that an operation belongs to.
func (h *histories) eraOf(o *harness.Operation) era {
	switch {
	case !h.replaced:
		return oldEra
	case o.Outcome == harness.Acked && o.Return < h.replacedAt:
		return oldEra
	case h.spansReplacement(o):
		if e, ok := h.spanning[o.ID]; ok {
			return e
		}
		return unknownEra
	case o.Outcome == harness.Acked && len(h.clusters) > 0 && !slices.Contains(h.clusters, o.ClusterID):
		return zombieEra
	case o.Outcome == harness.Acked, o.Call >= h.replacedAt:
		return newEra
	case o.Return < h.replacedAt:
		// The operation ended without an answer. An abandoned request may still be on its way to a member, but all members
		// of the old history had been stopped before the replacement.
		return oldEra
	}
	return unknownEra
}

// mayBelongTo reports whether a write of unknown outcome can have reached the history e.
func (h *histories) mayBelongTo(o *harness.Operation, e era) bool {
	return h.eraOf(o) == e || h.eraOf(o) == unknownEra
}

// isOfInterimCluster reports whether an operation was answered by a cluster that the recovery started, and later replaced.
func (h *histories) isOfInterimCluster(o *harness.Operation) bool {
	isOfAnotherCluster := o.Outcome == harness.Acked && h.original != 0 && o.ClusterID != h.original
	return h.replaced && isOfAnotherCluster && h.eraOf(o) == oldEra
}

// mayHaveServedInterim reports whether a write was acknowledged between an earlier restore or forced start and the last one.
// Such a cluster can have the original ID, and uses the lost revisions again.
func (h *histories) mayHaveServedInterim(ev *harness.Evidence) bool {
	struck, _ := ev.At(harness.Struck)
	return slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool {
		return s.EtcdStart != nil && s.BeginsAnew() && struck < s.At && s.At < h.lastOld
	})
}

// spansReplacement reports whether an operation was sent before history was replaced, and acknowledged afterwards. Most such
// operations belong to the new history, because their client waited for any server. But an old answer that was read
// late looks the same.
func (h *histories) spansReplacement(o *harness.Operation) bool {
	inFlight := o.SentAt() < h.replacedAt && o.Return >= h.replacedAt
	return h.replaced && o.Outcome == harness.Acked && inFlight
}

// readHistories reads the operation log, and reads it again if the history of some operations is not clear.
func readHistories(ev *harness.Evidence) (*histories, error) {
	h := &histories{firstNew: math.MaxInt64, clusters: ev.Clusters(), original: originalClusterID(ev)}
	h.replacedAt, h.replaced = ev.At(harness.HistoryReplaced)
	struck, _ := ev.At(harness.Struck)

	var spanning []harness.Operation
	terms := terms{from: math.MaxUint64}
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return nil, err
		}
		if !isAckedChange(&o) {
			continue
		}
		if h.spansReplacement(&o) {
			spanning = append(spanning, o) // at most one for each client
			continue
		}

		e := h.eraOf(&o)
		h.count(&o, e)
		terms.add(&o, e)
		if e == oldEra {
			h.lastOld = max(h.lastOld, o.Return)
		}
		if e == oldEra && o.Kind != harness.LeaseOp && o.Return < struck {
			h.ackedBeforeStrike++
		}
	}

	if len(spanning) == 0 {
		return h, nil
	}
	return h, h.assignEras(ev, spanning, terms)
}

// count adds an acknowledged change to the totals of its history.
func (h *histories) count(o *harness.Operation, e era) {
	switch e {
	case zombieEra:
		h.zombies++
	case newEra:
		h.firstNew = min(h.firstNew, o.Revision)
	case oldEra:
		if o.Kind != harness.LeaseOp {
			h.acked++
			h.greatest = max(h.greatest, o.Revision)
		}
	}
}

// assuming returns a copy in which all undecided operations belong to the history e.
func (h *histories) assuming(e era) *histories {
	assumed := *h
	assumed.undecided = nil
	assumed.spanning = maps.Clone(h.spanning)
	for i := range h.undecided {
		assumed.spanning[h.undecided[i].ID] = e
		assumed.count(&h.undecided[i], e)
	}
	return &assumed
}

// violatedEitherWay returns a check's violation if one operation is undecided, and neither history can have it without a
// violation: of this check, or of the rule that the data matches a recovery point.
func (h *histories) violatedEitherWay(ev *harness.Evidence, judge func(*histories) harness.Result) (violation harness.Result, ok bool) {
	if len(h.undecided) != 1 {
		return violation, false
	}
	for _, e := range []era{oldEra, newEra} {
		assumed := h.assuming(e)
		if r := judge(assumed); r.Verdict == harness.Violated {
			violation = r
			ok = true
			continue
		}
		c, err := findCut(ev, assumed, interval{0, math.MaxInt64})
		if err != nil || (len(c.revisions) > 0 && len(c.wrong) == 0) {
			return harness.Result{}, false
		}
	}
	return violation, ok
}

// loss counts the acknowledged writes of the old history after the revision cut, which is the last one that the recovery
// preserved.
func (h *histories) loss(ev *harness.Evidence, cut int64) (*harness.Loss, error) {
	l := &harness.Loss{AckedWrites: h.acked}
	if h.replaced {
		l.Cut = cut
	}
	if cut >= h.greatest {
		return l, nil
	}

	var first, last time.Duration
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return nil, err
		}
		isAckedUnleasedChange := isAckedChange(&o) && o.Kind != harness.LeaseOp
		isLost := isAckedUnleasedChange && h.eraOf(&o) == oldEra && o.Revision > cut
		if !isLost {
			continue
		}
		if l.LostWrites == 0 || o.Return < first {
			first = o.Return
		}
		last = max(last, o.Return)
		l.LostWrites++
	}

	l.LostSpan = last - first
	if struck, ok := ev.At(harness.Struck); ok {
		l.BackTo = max(0, struck-first)
	}
	return l, nil
}
