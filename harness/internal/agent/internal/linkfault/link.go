package linkfault

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Faults maps the address of every host in a drill to its network faults. Any other address belongs to a client.
type Faults map[string][]harness.LinkFault

// Link is the faults that apply to data from one address to another.
type Link []harness.LinkFault

// Between returns the link from one address to another.
func (f Faults) Between(from, to string) (l Link) {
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

// IsCut reports whether nothing passes now. Hosts share a clock, so both ends of a link flap together.
func (l Link) IsCut(now time.Time) bool {
	return slices.ContainsFunc(l, func(f harness.LinkFault) bool {
		return f.Cut || (f.Flap > 0 && now.UnixNano()/int64(f.Flap)%2 == 0)
	})
}

// carry decides at random whether a packet that is sent now arrives, and returns its delay.
func (l Link) carry(now time.Time) (delay time.Duration, arrives bool) {
	for _, f := range l {
		if rand.IntN(100) < f.Loss {
			return 0, false
		}
		delay += f.Delay
	}
	return delay, !l.IsCut(now)
}
