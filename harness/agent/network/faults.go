package network

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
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

// link is the faults that apply to data from one address to another.
type link []harness.LinkFault

func (f Faults) link(from, to string) (l link) {
	if from == to {
		return nil
	}
	for _, end := range []struct {
		host, other string
		direction   harness.Direction
	}{{from, to, harness.Outbound}, {to, from, harness.Inbound}} {
		_, isHost := f[end.other]
		for _, fault := range f[end.host] {
			if fault.Clients != isHost && !slices.Contains(fault.Except, end.other) && (fault.Direction == harness.BothWays || fault.Direction == end.direction) {
				l = append(l, fault)
			}
		}
	}
	return l
}

// cut reports whether nothing passes now. Hosts share a clock, so both ends of a link flap together.
func (l link) cut(now time.Time) bool {
	return slices.ContainsFunc(l, func(f harness.LinkFault) bool {
		return f.Cut || f.Flap > 0 && now.UnixNano()/int64(f.Flap)%2 == 0
	})
}

// Linux sends a lost segment again after TCP_RTO_MIN at the earliest, and doubles the time with each further loss up to
// TCP_RTO_MAX (include/net/tcp.h).
const (
	firstRetransmission = 200 * time.Millisecond
	lastRetransmission  = 120 * time.Second
)

// latency draws how long one segment takes.
func (l link) latency() (total time.Duration) {
	for _, f := range l {
		total += f.Delay
		for timeout := firstRetransmission; timeout < lastRetransmission && rand.IntN(100) < f.Loss; timeout *= 2 {
			total += timeout
		}
	}
	return total
}
