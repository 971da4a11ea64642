package outage

import (
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Service describes the availability that one kind of client saw, from the fault until service was stable again. It excludes
// the post-recovery tests.
type Service struct {
	Acks  int64 // acknowledged writes in the whole drill
	Since int64 // acknowledged writes after the fault
	Gaps  []Silence
	Open  bool // the last gap had not ended when watching ended
}

// Seen describes the availability that clients saw during a drill.
type Seen struct {
	// Unwatched is true if the drill had no fault or no traffic. Unserved is true if the traffic began only after the fault, so
	// that no client lost service. In both cases the remaining fields are unset.
	Unwatched, Unserved bool

	Probes Service // the probe's linearizable writes, which define the outage
	Stock  Service // the writes of the client with default settings
	// First is the time of the first acknowledgement of a probe that was sent after the restore or forced restart
	// (harness.HistoryReplaced), or 0 if there was none.
	First time.Duration
}

// Of computes the outages of a drill. It reads the operation log once, in bounded memory, and returns an error if the log is
// damaged.
func Of(ev *harness.Evidence) (Seen, error) {
	struck, wasStruck := ev.At(harness.Struck)
	began, ran := ev.At(harness.TrafficBegan)
	switch {
	case !wasStruck || !ran || ev.Ledger == nil:
		return Seen{Unwatched: true}, nil
	case began > struck: // the fault was injected while the cluster was being created
		return Seen{Unserved: true}, nil
	}
	until, settled := ev.At(harness.Settled)
	if !settled {
		until = math.MaxInt64
	}
	probes := newSilences(harness.GapThreshold, struck, until)
	stock := newSilences(harness.GapThreshold+harness.StockPeriod, struck, until)
	zombie := otherClusterFilter(ev)
	moment, _ := ev.At(harness.HistoryReplaced)
	first := time.Duration(0)
	for op, err := range ev.Ledger.Operations() {
		if err != nil {
			return Seen{}, err
		}
		client := probes
		switch op.Kind {
		case harness.ProbeOp:
		case harness.StockOp:
			client = stock
		default:
			continue
		}
		if op.Outcome == harness.Acked && !zombie(op) {
			client.ack(op.Return)
			// Skip probes that were sent before HistoryReplaced, because the old cluster may have acknowledged them.
			if op.Kind == harness.ProbeOp && op.Call >= moment && (first == 0 || op.Return < first) {
				first = op.Return
			}
		} else {
			client.attempt(op.Call)
		}
	}
	return Seen{Probes: probes.service(), Stock: stock.service(), First: first}, nil
}

// otherClusterFilter returns a function that reports whether an operation was acknowledged after HistoryReplaced by a cluster other than
// the recovered one. Such operations do not count as service, because an old majority that keeps serving at its old addresses
// is not a recovery.
func otherClusterFilter(ev *harness.Evidence) func(harness.Operation) bool {
	moment, replaced := ev.At(harness.HistoryReplaced)
	clusters := ev.Clusters()
	if !replaced || len(clusters) == 0 {
		return func(harness.Operation) bool { return false }
	}
	return func(op harness.Operation) bool {
		return op.Return >= moment && !slices.Contains(clusters, op.ClusterID)
	}
}
