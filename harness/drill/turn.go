package drill

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
)

// mayOverlap reports whether the drill's start and its post-recovery tests may run beside those of its neighbours in a batch.
// They are not timed, but two large clusters might not fit on this machine.
func (p *plan) mayOverlap(o Options) bool {
	return p.layout != nil && !o.Kubernetes && o.PreloadKeys == 0 && o.PreloadFrom == ""
}

func (o *Options) awaitTurn() {
	if o.AwaitTurn != nil {
		o.AwaitTurn()
	}
}

// awaitTurn keeps the previous drill of a batch out of this one's times.
func (d *drill) awaitTurn(context.Context) error {
	d.opts.awaitTurn()
	return nil
}

// passTurn lets the next drill of a batch start its hosts, unless a second disaster follows on these.
func (d *drill) passTurn() {
	if d.opts.PassTurn != nil && d.occurrence != harness.FirstTime {
		d.opts.PassTurn()
	}
}
