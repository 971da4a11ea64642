package check

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// LeaseTermsKept holds when a lease that is not renewed expires on time. Both a restore and a leader election reset the TTL of
// every lease. For example, a key with a TTL of one hour never expires if either happens every hour.
type LeaseTermsKept struct{ none }

// Name returns "lease-terms-kept".
func (LeaseTermsKept) Name() string { return harness.LeaseNote }

// Claim returns the statement that is true if the check passes.
func (LeaseTermsKept) Claim() string {
	return "a lease that is not renewed keeps its remaining TTL"
}

// ttlResolution is the tolerance, because etcd reports the remaining time in whole seconds, rounded down.
const ttlResolution = time.Second

// Judge compares the lease's remaining TTL before the fault and at the end.
func (LeaseTermsKept) Judge(ev *harness.Evidence) harness.Result {
	struck, ok := ev.At(harness.Struck)
	before, found := unrenewedLease(ev.LeasesBefore)
	switch {
	case !ok || !found || before.At > struck:
		return notSeen("no unrenewed lease was observed before the fault")
	case before.Remaining < 0:
		return notSeen("the unrenewed test lease %x did not exist in the cluster before the fault", before.ID)
	}

	after, asked := leaseOf(ev.LeasesAfter, before.ID)
	switch {
	case !asked:
		return notSeen("lease %x was not checked at the end", before.ID)
	case after.Remaining < 0:
		return notSeen("lease %x is gone, so its TTL is unknown", before.ID)
	}

	passed := after.Asked - before.At // a lower bound for the elapsed time
	maxRemaining := before.Remaining + ttlResolution - passed
	// The minimum remaining TTL if the fault had reset it.
	minIfReset := before.Granted - (after.At - struck) - ttlResolution
	was := before.Remaining.Seconds()
	is := after.Remaining.Seconds()
	switch {
	case after.Remaining >= maxRemaining:
		return violated(nil, "lease %x had %.0f s left before the fault, %.1f s ago, and has %.0f s now: its TTL was reset",
			before.ID, was, passed.Seconds(), is)
	case minIfReset < maxRemaining:
		return notSeen("lease %x had %.0f of its %.0f s left before the fault: too little time had elapsed to detect a TTL reset",
			before.ID, was, before.Granted.Seconds())
	}
	return held("lease %x had %.0f s left before the fault, %.1f s ago, and has %.0f s now", before.ID, was, passed.Seconds(), is)
}

// unrenewedLease returns the lease that is never renewed.
func unrenewedLease(views []harness.LeaseView) (l harness.LeaseView, ok bool) {
	for _, l := range views {
		if l.Unrenewed {
			return l, true
		}
	}
	return harness.LeaseView{}, false
}
