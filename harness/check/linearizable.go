package check

import (
	"io"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Linearizable holds when the model from etcd's robustness tests finds an order of operations that explains all responses to
// clients, and the final data. After a restore or forced restart, the operations before and after it are checked separately,
// and the second part starts from the data that was preserved.
type Linearizable struct {
	none
	// UntilOutage is for a cluster that cannot be read in the end: the model evaluates the operations before the first write
	// that got no answer.
	UntilOutage bool `json:",omitempty"`
}

// Name returns "linearizable".
func (Linearizable) Name() string { return "linearizable" }

// Claim returns the statement that is true if the check passes.
func (c Linearizable) Claim() string {
	if c.UntilOutage {
		return "all reads and writes before the outage are linearizable according to etcd's own model"
	}
	return "all reads and writes are linearizable according to etcd's own model"
}

// Judge checks the operation log against the model.
func (c Linearizable) Judge(ev *harness.Evidence) harness.Result {
	h, err := readHistories(ev)
	if err != nil {
		return notSeen("the operation log cannot be read: %v", err)
	}
	result := h.judgeBothWays(func(h *histories) harness.Result {
		l, err := c.linearize(ev, h)
		if err != nil {
			return notSeen("%v", err)
		}
		return l.result()
	})

	if result.Verdict == harness.Inconclusive && !c.UntilOutage { // the model may not have reached the later operations
		if read := readAgainstFinalData(ev, h); read != nil {
			return violated([]string{read.String()}, "cannot linearize %s: the final data shows that the key had another value then", read)
		}
	}
	return result
}

func (c Linearizable) linearize(ev *harness.Evidence, h *histories) (*linearization, error) {
	if c.UntilOutage {
		l := newLinearization(&unanswered{ev: ev, h: h})
		return l, l.judgeUntilOutage()
	}
	return linearizeAtAnyCut(ev, h)
}

// readAgainstFinalData returns a read of the recovered cluster that did not return a key's final value, although its revision
// follows the key's last change. No unobserved write can explain that. It returns nil if it finds none.
func readAgainstFinalData(ev *harness.Evidence, h *histories) *harness.Operation {
	final := map[string]harness.KeyState{}
	for k, err := range ev.Ledger.Keys() {
		if err != nil {
			return nil
		}
		if k.Final != nil {
			final[k.Key] = *k.Final
		}
	}

	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return nil
		}
		isOfRecovered := !h.replaced || h.eraOf(&o) == newEra
		if o.Read == nil || o.Read.Serializable || o.Outcome != harness.Acked || !isOfRecovered {
			continue
		}
		last, exists := final[o.Read.Key]
		if exists && last.ModRevision <= o.Revision && (o.Read.Found == nil || o.Read.Found.Value != last.Value) {
			return &o
		}
	}
	return nil
}

func (l *linearization) result() harness.Result {
	switch {
	case l.failedPart != nil && len(l.suspects) > 0:
		return notSeen("cannot linearize %s; however, this operation may have taken effect without being observed: %s", l.misfit, l.suspects[0].write)
	case l.failedPart != nil:
		return violated([]string{l.misfit.String()}, "cannot linearize %s", l.misfit)
	case l.operations < minSamples:
		return notSeen("only %d reads and writes were acknowledged", l.operations)
	case l.untilOutage:
		return held("all %d reads and writes until the outage are linearizable", l.operations)
	case l.omitsLost:
		return held("all %d reads and writes up to the recovery point and after the recovery are linearizable, and match the final data; "+
			"the lost ones were not evaluated, because the recovery started several clusters", l.operations)
	case l.h.replaced:
		return held("all %d reads and writes before and after the recovery are linearizable, and match the final data", l.operations)
	}
	return held("all %d reads and writes are linearizable, and match the final data", l.operations)
}

// Picture writes an HTML page that shows the operations for which there is no order. drawn is false if there are none.
func (c Linearizable) Picture(ev *harness.Evidence, page io.Writer) (drawn bool, err error) {
	h, err := readHistories(ev)
	if err != nil {
		return false, err
	}
	l, err := c.linearize(ev, h.assuming(oldEra))
	if err != nil || l.failedPart == nil {
		return false, err
	}
	return true, l.failedPart.draw(page)
}
