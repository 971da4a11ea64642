package check

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// WatcherInformed holds when the watcher that was held open through the disaster saw exactly the changes of the recovered
// cluster's history, or was notified that it missed some ("compacted").
type WatcherInformed struct{ none }

// Name returns "watcher-informed".
func (WatcherInformed) Name() string { return "watcher-informed" }

// Claim returns the statement that is true if the check passes.
func (WatcherInformed) Claim() string {
	return "a watcher started before the disaster received every surviving change, or was notified that it missed some"
}

// catchUpTime is how long before the traffic's end a change must have been
// acknowledged for the watcher to have had time to see it.
const catchUpTime = time.Second

// drainTime is how long the traffic waits at its end for the watcher's last events.
const drainTime = 5 * time.Second

// Judge compares the watcher's events with the acknowledged writes.
func (WatcherInformed) Judge(ev *harness.Evidence) harness.Result {
	w := ev.Watcher
	ended, over := ev.At(harness.TrafficEnded)
	struck, ok := ev.At(harness.Struck)
	if !w.Opened || !over || !ok {
		return notSeen("no watcher ran from before the disaster until the traffic ended")
	}
	if strings.Contains(w.Told, "compacted") {
		if w.ToldAt < struck {
			return notSeen("the watcher received the error %q at %.2f s, before the fault, and stopped", w.Told, w.ToldAt.Seconds())
		}
		return held("the watcher received the error %q at %.2f s, after %d events", w.Told, w.ToldAt.Seconds(), w.Events)
	}

	h, err := readHistories(ev)
	if err != nil {
		return notSeen("the operation log cannot be read: %v", err)
	}
	judge := func(h *histories) harness.Result { return judgeWatcher(ev, h, struck, ended) }
	if violation, ok := h.violatedEitherWay(ev, judge); ok {
		return violation
	}
	if len(h.undecided) > 0 {
		return notSeen("%d writes may have gone to either the old or the recovered cluster; the first is %s", len(h.undecided), h.undecided[0])
	}
	return judge(h)
}

// judgeWatcher evaluates the watcher's events, with each write assigned to the old or the recovered cluster as in h.
func judgeWatcher(ev *harness.Evidence, h *histories, struck, ended time.Duration) harness.Result {
	w := ev.Watcher
	s := staleness{h: h, from: w.From, kept: math.MaxInt64, gone: math.MaxInt64, since: struck, until: ended - catchUpTime, firstMissed: math.MaxInt64}
	if h.replaced {
		c, err := findCut(ev, h, interval{0, math.MaxInt64})
		if err != nil {
			return notSeen("the recovered data cannot be read: %v", err)
		}
		if len(c.revisions) == 0 || len(c.wrong) > 0 {
			return notSeen("the data matches no single point in time, so the watcher's expected events are unknown")
		}
		s.since = h.replacedAt
		s.kept = c.revisions[0].from
		s.gone = c.revisions[len(c.revisions)-1].to
	}
	for k, err := range ev.Ledger.Keys() {
		if err != nil {
			return notSeen("the recovered data cannot be read: %v", err)
		}
		s.judgeKey(&k)
	}

	if s.onlyFellBehind(w) {
		if d := delay.Between(ev.Machine, min(s.lastMissed, ended-drainTime), ended); d.ExplainsTimeout() {
			return perhapsBecause(d, fmt.Sprintf("the watcher had not received the last %d changes when the traffic ended", s.missed))
		}
	}
	return s.result()
}

// staleness compares a watcher's events with the writes before and after the recovery. If several recovery points explain the
// final data, the changes between the earliest and the latest are ignored, because they may have been preserved or lost.
type staleness struct {
	h            *histories
	from         int64         // the old history was watched from here on
	kept, gone   int64         // the old history is kept at least up to kept, and lost beyond gone
	since, until time.Duration // changes after since show that the watcher was informed; changes after until are not required

	seen, late, missed, phantom int
	wrong                       []string

	firstMissed int64         // the least revision of a missed change
	lastMissed  time.Duration // when the last missed change was acknowledged
}

// eventID identifies an event, because a revision alone may be used twice.
type eventID struct {
	revision int64
	deleted  bool
	value    uint64
}

// onlyFellBehind reports whether the watcher was still open, and all changes that it missed may have been on their way.
func (s *staleness) onlyFellBehind(w harness.WatcherRecord) bool {
	isOpen := w.Told == ""
	missedOnlyTheLast := s.missed > 0 && s.firstMissed > max(w.Last, w.Progress)
	return isOpen && s.phantom == 0 && missedOnlyTheLast
}

func (s *staleness) result() harness.Result {
	switch {
	case s.missed+s.phantom > 0:
		return violated(s.wrong, "the watcher got no error, but missed %d changes and saw %d that were lost or never existed", s.missed, s.phantom)
	case s.late < minSamples:
		return notSeen("there were only %d changes to watch, %d of them after the disaster", s.seen, s.late)
	}
	return held("the watcher saw all %d acknowledged changes", s.seen)
}

// judgeKey compares the watcher's events for one key with the writes to it.
func (s *staleness) judgeKey(k *harness.KeyHistory) {
	received := map[eventID]bool{}
	for _, e := range k.Seen {
		received[eventID{e.Revision, e.Delete, e.Value}] = true
	}

	puts := map[uint64]*harness.Operation{} // by value
	erased := map[int64]bool{}              // the revisions of acknowledged deletes
	mayVanish := false
	for i := range k.Ops {
		o := &k.Ops[i]
		e, _ := o.EffectOn(k.Key)
		switch {
		case !e.Delete:
			puts[e.Value] = o
		case isAckedChange(o):
			erased[o.Revision] = true
		case o.Outcome == harness.Unknown:
			mayVanish = true // at any revision
		}
		// A leased key is deleted when its lease expires, without a client's request.
		mayVanish = mayVanish || o.Kind == harness.LeaseOp
		s.judgeChange(o, received[eventID{o.Revision, e.Delete, e.Value}])
	}

	for i := range k.Seen {
		switch e := &k.Seen[i]; {
		case !e.Delete:
			s.judgeEvent(k, e, puts[e.Value])
		case !erased[e.Revision] && !mayVanish:
			s.judgeEvent(k, e, nil)
		}
	}
}

// judgeChange evaluates whether the watcher should have seen an acknowledged change.
func (s *staleness) judgeChange(o *harness.Operation, seen bool) {
	if !isAckedChange(o) {
		return
	}

	lost, due := true, false
	switch s.h.eraOf(o) {
	case oldEra:
		lost = o.Revision > s.gone
		due = o.Revision >= s.from && o.Revision <= s.kept
	case newEra:
		// The watcher must receive every change of the recovered cluster, even one below the revision that it waits for.
		lost = false
		due = true
	}

	switch {
	case lost && seen:
		s.phantom++
		s.addProblem("the watcher still has a change that was lost: %s", o)
	case due && seen:
		s.seen++
		if o.Return >= s.since {
			s.late++
		}
	case due && o.Return <= s.until:
		s.missed++
		s.firstMissed = min(s.firstMissed, o.Revision)
		s.lastMissed = max(s.lastMissed, o.Return)
		s.addProblem("the watcher never saw %s", o)
	}
}

// judgeEvent evaluates an event by the write that caused it. The write is nil if no write matches the event. judgeChange
// handles the events of acknowledged writes.
func (s *staleness) judgeEvent(k *harness.KeyHistory, e *harness.WatchEvent, o *harness.Operation) {
	what := "the value"
	if e.Delete {
		what = "the absence"
	}
	switch {
	case o == nil:
		s.phantom++
		s.addProblem("at revision %d the watcher saw %s of %s, which no client caused", e.Revision, what, k.Key)
	case o.Outcome == harness.Rejected || (o.Outcome == harness.Acked && !o.Effective):
		s.phantom++
		s.addProblem("at revision %d the watcher saw a write that was refused or had no effect: %s", e.Revision, o)
	case o.Outcome == harness.Acked && o.Revision != e.Revision && !s.h.spansReplacement(o):
		s.phantom++
		s.addProblem("at revision %d the watcher saw a write that was acknowledged with revision %d: %s", e.Revision, o.Revision, o)
	case o.Outcome == harness.Unknown && s.isLost(k, e, o):
		s.phantom++
		s.addProblem("at revision %d the watcher saw a change that was lost: %s", e.Revision, o)
	}
}

// isLost reports whether an event of a write of unknown outcome certainly belongs to the lost part of the old history: the
// write cannot belong to the new history, or the event arrived before the new history began.
func (s *staleness) isLost(k *harness.KeyHistory, e *harness.WatchEvent, o *harness.Operation) bool {
	mayBeOfNewHistory := s.h.eraOf(o) != oldEra && e.At >= s.h.replacedAt
	if e.Revision <= s.gone || mayBeOfNewHistory {
		return false
	}
	// If the connection sent the write again, it may have got the same revision in the new history.
	return k.Final == nil || k.Final.Value != e.Value || k.Final.ModRevision != e.Revision
}

func (s *staleness) addProblem(format string, args ...any) {
	if len(s.wrong) < maxListed {
		s.wrong = append(s.wrong, fmt.Sprintf(format, args...))
	}
}
