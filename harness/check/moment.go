package check

import (
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// terms holds the Raft terms of the cluster before the recovery (the old history) and after it (the new history). It uses only
// acknowledgements whose history is certain.
type terms struct {
	upTo uint64 // the greatest term of the old history
	from uint64 // the smallest term of the new history; MaxUint64 if no such term was seen
}

func (t *terms) add(o *harness.Operation, e era) {
	switch e {
	case oldEra:
		t.upTo = max(t.upTo, o.Term)
	case newEra:
		t.from = min(t.from, o.Term)
	}
}

// assignEras assigns a history to each acknowledged operation that was in flight when the history was replaced. The first
// of these criteria that applies decides. If none does, the operation is added to undecided.
//
//  1. The cluster ID. An ID that the recovered cluster does not have means the old history. An ID that the cluster was not
//     created with means the new history.
//  2. The term, if all terms of the new history are greater than those of the old one. (After a restore with the old
//     cluster token, the terms start again.)
//  3. The revision: see assignByRevision.
//  4. Whether the old history still served when the operation was sent, or when it was answered.
func (h *histories) assignEras(ev *harness.Evidence, spanning []harness.Operation, t terms) error {
	originalID := originalClusterID(ev)
	h.spanning = map[uint64]era{}
	var unclear []harness.Operation
	for _, o := range spanning {
		switch apart := t.upTo < t.from && t.from != math.MaxUint64; {
		case len(h.clusters) > 0 && !slices.Contains(h.clusters, o.ClusterID):
			h.spanning[o.ID] = oldEra
		case originalID != 0 && o.ClusterID != originalID:
			h.spanning[o.ID] = newEra
		case apart && o.Term <= t.upTo:
			h.spanning[o.ID] = oldEra
		case apart && o.Term >= t.from:
			h.spanning[o.ID] = newEra
		default:
			unclear = append(unclear, o)
		}
	}
	if err := h.assignByRevision(ev, unclear); err != nil {
		return err
	}

	for i := range spanning {
		if e, ok := h.spanning[spanning[i].ID]; ok {
			h.count(&spanning[i], e)
		}
	}
	return nil
}

// assignByRevision assigns histories by revisions. Within one history, an operation that was acknowledged before another was
// sent has the smaller revision. An operation that breaks this rule in one history belongs to the other.
func (h *histories) assignByRevision(ev *harness.Evidence, unclear []harness.Operation) error {
	if len(unclear) == 0 {
		return nil
	}

	notOld := make([]bool, len(unclear))
	notNew := make([]bool, len(unclear))
	for a, err := range ev.Ledger.Operations() {
		if err != nil {
			return err
		}
		if !isAckedChange(&a) || h.spansReplacement(&a) {
			continue
		}
		e := h.eraOf(&a)
		for i := range unclear {
			o := &unclear[i]
			sameRevision := a.Revision == o.Revision
			switch e {
			case oldEra:
				earlierButGreater := a.Return < o.SentAt() && a.Revision > o.Revision
				notOld[i] = notOld[i] || sameRevision || earlierButGreater
			case newEra:
				laterButSmaller := a.SentAt() > o.Return && a.Revision < o.Revision
				notNew[i] = notNew[i] || sameRevision || laterButSmaller
			}
		}
	}

	if h.mayHaveServedInterim(ev) {
		clear(notOld) // the earlier operations are not of one history
	}

	for i, o := range unclear {
		switch {
		case notOld[i] && !notNew[i]:
			h.spanning[o.ID] = newEra
		case notNew[i] && !notOld[i]:
			h.spanning[o.ID] = oldEra
		case !notNew[i] && (h.sentAfterOldHistory(ev, &o) || h.readTooLate(ev, &o)):
			h.spanning[o.ID] = newEra
		default:
			h.undecided = append(h.undecided, o)
		}
	}
	return nil
}

// sentAfterOldHistory reports whether the old history had ended when the operation was sent: the hosts that were left are not a
// quorum, or every etcd that ran had reported that it has no leader, and no operation of the old history was acknowledged
// since.
func (h *histories) sentAfterOldHistory(ev *harness.Evidence, o *harness.Operation) bool {
	gone := 0
	sent := o.SentAt()
	for _, host := range ev.BornHosts {
		if at, ok := ev.Gone[host]; ok && at <= sent {
			gone++
		}
	}

	members := len(ev.BornHosts)
	tooFewHosts := members-gone < members/2+1
	lost, seen := ev.At(harness.QuorumLost)
	leaderless := seen && h.lastOld < lost && lost <= sent
	return h.lastOld < sent && (tooFewHosts || leaderless)
}

// maxReadDelay is the longest time that a response waits for its client to read it, unless this process is stalled.
const maxReadDelay = 250 * time.Millisecond

// readTooLate reports whether the acknowledgement arrived too long after the old cluster had stopped to be a buffered response
// from that cluster. It returns false if this machine may have stalled in between.
func (h *histories) readTooLate(ev *harness.Evidence, o *harness.Operation) bool {
	d := delay.Between(ev.Machine, h.replacedAt, o.Return)
	return !d.MayHaveStalled() && o.Return > h.replacedAt+maxReadDelay+d.WorstTimer
}

// originalClusterID returns the cluster ID before the fault, 0 if the members did not answer or disagreed.
func originalClusterID(ev *harness.Evidence) (id uint64) {
	for _, v := range ev.Before {
		if v.Error != "" {
			continue
		}
		if id != 0 && v.ClusterID != id {
			return 0
		}
		id = v.ClusterID
	}
	return id
}
