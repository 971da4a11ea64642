package network

import (
	"math/rand/v2"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/linkfault"
)

// Faults maps the address of every host in a drill to its network faults. Any other address belongs to a client.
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

// latency returns the transit time of one TCP segment, including retransmissions after random losses.
func latency(l linkfault.Link) (total time.Duration) {
	for _, f := range l {
		total += f.Delay
		for timeout := firstRetransmission; timeout < lastRetransmission && rand.IntN(100) < f.Loss; timeout *= 2 {
			total += timeout
		}
	}
	return total
}
