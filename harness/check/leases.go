package check

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// LeasesAgree holds when every lease that cannot have expired is there with its acknowledged keys, every lease knows
// its keys, and no key has a lease that is gone. (Such a key would stay forever.)
type LeasesAgree struct{ none }

// Name returns "leases-agree".
func (LeasesAgree) Name() string { return "leases-agree" }

// Claim returns the statement that is true if the check passes.
func (LeasesAgree) Claim() string {
	return "leases match their keys, and only leases that may have expired are missing"
}

// Judge compares leases with their keys, and with those before the fault.
func (LeasesAgree) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.LeasesBefore) == 0 || len(ev.LeasesAfter) == 0 {
		return notSeen("%d leases were observed before the fault and %d at the end", len(ev.LeasesBefore), len(ev.LeasesAfter))
	}

	carried := false
	for _, l := range ev.LeasesBefore {
		carried = carried || len(l.Found) > 0
		if _, asked := leaseOf(ev.LeasesAfter, l.ID); !asked {
			return notSeen("lease %x existed before the fault, and was not checked at the end", l.ID)
		}
	}

	h, err := readHistories(ev)
	if err != nil {
		return notSeen("the recovered data cannot be read: %v", err)
	}
	judge := func(h *histories) harness.Result { return judgeLeases(ev, h, carried) }
	if violation, ok := h.violatedEitherWay(ev, judge); ok {
		return violation
	}
	return h.judgeBothWays(judge)
}

// judgeLeases evaluates the leases, with each write assigned to the old or the recovered cluster as in h. carried is true if a
// key with a lease was seen before the fault.
func judgeLeases(ev *harness.Evidence, h *histories, carried bool) harness.Result {
	due, err := findDueLeases(ev, h)
	if err != nil {
		return notSeen("the recovered data cannot be read: %v", err)
	}

	var wrong []string
	for _, l := range ev.LeasesAfter {
		carried = carried || len(l.Found) > 0
		if text := leaseMismatch(l); text != "" {
			wrong = append(wrong, text)
		} else if text := due.describeMissing(l); text != "" {
			wrong = append(wrong, text)
		}
	}
	wrong = append(wrong, due.wrong...)
	if len(wrong) > 0 {
		return violated(wrong[:min(maxListed, len(wrong))], "%s", wrong[0])
	}

	if !carried {
		return notSeen("no key was observed attached to any of the %d leases", len(ev.LeasesAfter))
	}
	if due.unclear != "" {
		return notSeen("the expected keys of the leases are unknown: %s", due.unclear)
	}

	kept, whyNotJudged := 0, ""
	for _, l := range ev.LeasesAfter {
		if l.Remaining >= 0 && len(l.Found) > 0 {
			kept++
		} else if whyNotJudged == "" {
			whyNotJudged = due.whyNotDue(l)
		}
	}
	switch {
	case kept == 0:
		return notSeen("none of the %d leases is still active with keys, but none was required to be: %s", len(ev.LeasesAfter), whyNotJudged)
	case kept < len(ev.LeasesAfter):
		return held("%d of %d leases are still active with their keys; the others were not evaluated: %s", kept, len(ev.LeasesAfter), whyNotJudged)
	}
	return held("%d of %d leases are still active with their keys", kept, len(ev.LeasesAfter))
}

func leaseOf(views []harness.LeaseView, id int64) (l harness.LeaseView, ok bool) {
	at := slices.IndexFunc(views, func(l harness.LeaseView) bool { return l.ID == id })
	if at < 0 {
		return harness.LeaseView{}, false
	}
	return views[at], true
}

// leaseMismatch describes how a lease contradicts the keys that were found, or returns "".
func leaseMismatch(l harness.LeaseView) string {
	keys := slices.Sorted(slices.Values(l.Keys))
	found := slices.Sorted(slices.Values(l.Found))
	switch {
	case l.Remaining < 0 && l.Granted > 0 && slices.Equal(keys, found):
		return "" // the lease has expired, and is about to be revoked with its keys
	case l.Remaining < 0 && len(found) > 0:
		return fmt.Sprintf("lease %x no longer exists, but %d keys are still attached to it", l.ID, len(found))
	case l.Remaining >= 0 && !slices.Equal(keys, found):
		return fmt.Sprintf("lease %x lists the keys %v, but is attached to %v", l.ID, keys, found)
	}
	return ""
}

// leaseLag is the longest time between a request for a lease and the timestamp of its view. Each request times out after
// 2 s.
const leaseLag = 3 * time.Second

// cannotHaveExpired reports whether a lease cannot have expired between two views. Renewals and new leaders only extend it.
func cannotHaveExpired(before, after harness.LeaseView) bool {
	return after.At-before.At+leaseLag < before.Remaining
}

// dueLeases is the required state of leases that cannot have expired.
type dueLeases struct {
	before  []harness.LeaseView
	keys    map[int64][]string // by lease: keys whose put was acknowledged and is not lost
	lasting map[int64]bool     // leases that cannot have expired
	wrong   []string
	unclear string // why the expected keys are not known, or ""
}

// findDueLeases determines which leased keys must exist. If a lease cannot have expired, its keys must match the recovery
// point, like keys without a lease.
func findDueLeases(ev *harness.Evidence, h *histories) (*dueLeases, error) {
	d := &dueLeases{before: ev.LeasesBefore, keys: map[int64][]string{}, lasting: map[int64]bool{}}
	for _, l := range ev.LeasesBefore {
		after, _ := leaseOf(ev.LeasesAfter, l.ID)
		d.lasting[l.ID] = cannotHaveExpired(l, after)
	}

	within := interval{math.MaxInt64, math.MaxInt64}
	if h.replaced {
		within.from = 0
	}
	c, err := findCut(ev, h, within)
	if err != nil {
		return nil, err
	}
	cuts := c.revisions
	switch {
	case !h.replaced:
		cuts = revisionSet{within} // the loss of other keys does not excuse the loss of leased keys
	case len(cuts) == 0:
		d.unclear = "the data matches no single point in time, so it is unknown which leased keys should exist"
		return d, nil
	}

	for _, k := range c.leased {
		d.addKey(h.bookOf(k), cuts)
	}
	return d, nil
}

// addKey evaluates a leased key, and adds it to its lease if it must be there.
func (d *dueLeases) addKey(b *keyBook, cuts revisionSet) {
	id := attachedLease(b.key)
	if !d.lasting[id] {
		return
	}

	kept := cuts[0].from // the history is kept at least up to this revision
	revisions, why := b.cuts()
	switch found := b.key.Final; {
	case why != "":
		d.wrong = append(d.wrong, why)
	case len(revisions.intersect(cuts)) == 0:
		d.wrong = append(d.wrong, b.problemAtCut(kept))
	case found != nil && found.Lease != id:
		d.wrong = append(d.wrong, fmt.Sprintf("%s was written with lease %x, but is attached to lease %x", b.key.Key, id, found.Lease))
	}

	if len(b.ackedNew) > 0 || slices.ContainsFunc(b.ackedOld, func(s *step) bool { return s.Revision <= kept }) {
		d.keys[id] = append(d.keys[id], b.key.Key)
	}
}

// attachedLease returns the lease that every write of a key attached to it, 0 if they differ or one was a delete.
func attachedLease(k harness.KeyHistory) (id int64) {
	for i := range k.Ops {
		e, _ := k.Ops[i].EffectOn(k.Key)
		leaseDiffers := id != 0 && e.Lease != id
		if e.Delete || e.Lease == 0 || leaseDiffers {
			return 0
		}
		id = e.Lease
	}
	return id
}

// describeMissing describes the missing parts of a lease, "" if there are none.
func (d *dueLeases) describeMissing(l harness.LeaseView) string {
	keys := d.keys[l.ID]
	if len(keys) == 0 {
		return ""
	}

	before, _ := leaseOf(d.before, l.ID)
	left := fmt.Sprintf("%.0f s earlier it had %.0f s left", (l.At - before.At).Seconds(), before.Remaining.Seconds())
	if l.Remaining < 0 {
		return fmt.Sprintf("lease %x and its %d keys are missing, although %s", l.ID, len(keys), left)
	}
	for _, key := range keys {
		if !slices.Contains(l.Found, key) {
			return fmt.Sprintf("lease %x is active but its key %s is missing, although %s", l.ID, key, left)
		}
	}
	return ""
}

// whyNotDue says why a lease need not be alive with keys.
func (d *dueLeases) whyNotDue(l harness.LeaseView) string {
	before, known := leaseOf(d.before, l.ID)
	switch {
	case !known || before.Remaining < 0:
		return fmt.Sprintf("lease %x did not exist before the fault", l.ID)
	case !d.lasting[l.ID]:
		return fmt.Sprintf("lease %x may have expired: it had %.0f s left before the fault, and was checked %.0f s later",
			l.ID, before.Remaining.Seconds(), (l.At - before.At).Seconds())
	}
	return fmt.Sprintf("no key that must be attached to lease %x was acknowledged up to the recovery point", l.ID)
}
