package network

import (
	"math/rand/v2"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/linkfault"
)

// Faults has the faults of every host of a rack, by its address. Any other address is a client's.
type Faults map[string][]harness.LinkFault

func (f Faults) none() bool {
	for _, some := range f {
		if len(some) > 0 {
			return false
		}
	}
	return true
}

// Linux sends a lost segment again after TCP_RTO_MIN at the earliest, and doubles the time with each further loss up to
// TCP_RTO_MAX (include/net/tcp.h).
const (
	firstRetransmission = 200 * time.Millisecond
	lastRetransmission  = 120 * time.Second
)

// latency draws how long one segment takes.
func latency(l linkfault.Link) (total time.Duration) {
	for _, f := range l {
		total += f.Delay
		for timeout := firstRetransmission; timeout < lastRetransmission && rand.IntN(100) < f.Loss; timeout *= 2 {
			total += timeout
		}
	}
	return total
}
