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
	return h.judgeBothWays(func(h *histories) harness.Result {
		l, err := c.linearize(ev, h)
		if err != nil {
			return notSeen("%v", err)
		}
		return l.result()
	})
}

func (c Linearizable) linearize(ev *harness.Evidence, h *histories) (*linearization, error) {
	if c.UntilOutage {
		l := newLinearization(&unanswered{ev: ev, h: h})
		return l, l.judgeUntilOutage()
	}
	return linearizeAtAnyCut(ev, h)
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
