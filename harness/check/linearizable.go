package check

import (
	"io"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Linearizable holds when the model of etcd that etcd's own robustness tests use finds an order for everything that
// clients were told, and for what was found at the end. Where history was replaced, the model judges both: the old one, and
// the new one, which begins with what was kept.
type Linearizable struct {
	none
	// UntilOutage is for a cluster that cannot be read in the end: the model judges what came before the first write that
	// got no answer.
	UntilOutage bool `json:",omitempty"`
}

// Name is linearizable.
func (Linearizable) Name() string { return "linearizable" }

// Claim says what Held affirms.
func (c Linearizable) Claim() string {
	if c.UntilOutage {
		return "etcd's own model finds an order for everything that clients were told until the outage"
	}
	return "etcd's own model finds an order for everything that clients were told"
}

// Judge gives the ledger to the model.
func (c Linearizable) Judge(ev *harness.Evidence) harness.Result {
	h, err := readHistories(ev)
	if err != nil {
		return notSeen("the ledger cannot be read: %v", err)
	}
	return h.eitherWay(func(h *histories) harness.Result {
		l := &linearization{ev: ev, h: h, untilOutage: c.UntilOutage}
		if err := l.judge(); err != nil {
			return notSeen("%v", err)
		}
		return l.result()
	})
}

func (l *linearization) result() harness.Result {
	switch {
	case l.disorder != nil && l.doubt != "":
		return notSeen("no order has a place for %s; but this may have taken effect unseen: %s", l.misfit, l.doubt)
	case l.disorder != nil:
		return violated([]string{l.misfit.String()}, "no order has a place for %s", l.misfit)
	case l.operations < minimum:
		return notSeen("only %d reads and writes were acknowledged", l.operations)
	case l.untilOutage:
		return held("there is an order for all %d reads and writes until the outage", l.operations)
	case l.h.replaced:
		return held("there is an order for all %d reads and writes of both histories, and for what was found", l.operations)
	}
	return held("there is an order for all %d reads and writes, and for what was found", l.operations)
}

// Picture writes an HTML page that shows the operations for which there is no order. drawn is false if there are none.
func (c Linearizable) Picture(ev *harness.Evidence, page io.Writer) (drawn bool, err error) {
	h, err := readHistories(ev)
	if err != nil {
		return false, err
	}
	l := &linearization{ev: ev, h: h.assuming(old), untilOutage: c.UntilOutage}
	if err := l.judge(); err != nil || l.disorder == nil {
		return false, err
	}
	return true, l.disorder.draw(page)
}
