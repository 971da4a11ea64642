package check

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// WritesSuffered is the precondition of a fault that ends no process: it must have affected the clients.
type WritesSuffered struct{ none }

// Name returns "writes-suffered".
func (WritesSuffered) Name() string { return "writes-suffered" }

// Claim returns the statement that is true if the check passes.
func (WritesSuffered) Claim() string {
	return fmt.Sprintf("between the fault and the procedure, at least %d probe writes failed or took more than %v", minSamples, harness.GapThreshold)
}

// Judge counts the probes that were sent in that time.
func (WritesSuffered) Judge(ev *harness.Evidence) harness.Result {
	from, struck := ev.At(harness.TookEffect)
	to, began := ev.At(harness.ProcedureBegan)
	if !struck || !began {
		return notSeen("the fault was not confirmed to be in effect before the procedure began")
	}

	sent, suffered := 0, 0
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		if o.Kind != harness.ProbeOp || o.Call < from || o.Call >= to {
			continue
		}
		sent++
		if o.Outcome != harness.Acked || o.Return-o.Call > harness.GapThreshold {
			suffered++
		}
	}

	if suffered < minSamples {
		return notSeen("only %d of %d probe writes failed or were slow", suffered, sent)
	}
	return held("%d of %d probe writes failed or were slow", suffered, sent)
}

// FaultsHealed holds when no host of the recovered cluster has a fault of its network or of etcd's disk. A cluster can
// pass every other check with a slow disk under a follower, until that member is elected.
type FaultsHealed struct{ none }

// Name returns "faults-healed".
func (FaultsHealed) Name() string { return "faults-healed" }

// Claim returns the statement that is true if the check passes.
func (FaultsHealed) Claim() string { return "no member is left with a faulty network or disk" }

// Judge reads the impairments of each host at the end.
func (FaultsHealed) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.Hosts) == 0 {
		return notSeen("no host was checked")
	}

	var wrong, missing []string
	for _, host := range ev.Hosts {
		switch h, seen := find(ev.Site, func(h harness.SiteHost) bool { return h.Host == host }); {
		case !seen:
			missing = append(missing, host+" was not checked")
		case h.Impairments != "":
			wrong = append(wrong, fmt.Sprintf("a fault is still active on %s: %s", host, h.Impairments))
		case h.DiskError != "":
			missing = append(missing, fmt.Sprintf("the disk of %s could not be measured: %s", host, h.DiskError))
		}
	}
	return conclude(wrong, missing, "no fault affects the members on %s", words.And(ev.Hosts))
}
