package check

import (
	"math"

	"github.com/etcd-firedrill/firedrill/harness"
)

// NewWritesKept holds when every write that was acknowledged after the procedure is present. It is for a cluster that had no
// data at the time of the fault, so that NothingLost cannot be evaluated.
type NewWritesKept struct{ none }

// Name returns "new-writes-kept".
func (NewWritesKept) Name() string { return "new-writes-kept" }

// Claim returns the statement that is true if the check passes.
func (NewWritesKept) Claim() string {
	return "every write that was acknowledged after the procedure is present and unchanged"
}

// Judge compares every key with its writes. After a restore or forced restart, any recovery point is acceptable.
func (NewWritesKept) Judge(ev *harness.Evidence) harness.Result {
	ended, ok := ev.At(harness.ProcedureEnded)
	if !ok {
		return notSeen("the end of the procedure was not recorded")
	}
	h, err := readHistories(ev)
	if err != nil {
		return notSeen("the operation log cannot be read: %v", err)
	}

	writers := map[string]int{}
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		isAckedWrite := o.Kind == harness.WriteOp && isAckedChange(&o)
		if isAckedWrite && o.Call >= ended && h.eraOf(&o) != zombieEra {
			writers[o.Client]++
		}
	}
	if name, n := slowestClient(writers); len(writers) < ev.Writers || n < minSamples {
		return notSeen("%d of %d writers had a write acknowledged after the procedure; the slowest (%s) had %d, but %d are required",
			len(writers), ev.Writers, name, n, minSamples)
	}

	within := interval{0, math.MaxInt64}
	if !h.replaced {
		within.from = math.MaxInt64
	}
	return h.judgeBothWays(func(h *histories) harness.Result { return judgeCutOf(ev, h, within) })
}
