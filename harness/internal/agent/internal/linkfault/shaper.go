//go:build linux

package linkfault

import (
	"net/netip"
	"slices"
	"sync"
	"time"
)

// Shaper applies network faults to outgoing packets on eth0. The kernel diverts packets on a faulty link to the Shaper, which
// delays or drops them. This works without netem, and adds no overhead to healthy links.
type Shaper struct {
	address    string
	clientPort uint16
	sshPort    uint16 // exempt from faults, like an out-of-band console
	socket     packetSocket

	mu      sync.Mutex
	filters *filters
	faults  Faults
}

// NewShaper returns the shaper of the thread's network namespace, which has this address. It lasts as long as the process.
func NewShaper(address netip.Addr, clientPort, sshPort uint16) (s *Shaper, err error) {
	s = &Shaper{address: address.String(), clientPort: clientPort, sshPort: sshPort}
	if s.filters, err = newFilters("eth0"); err != nil {
		return nil, err
	}
	if s.socket, err = newPacketSocket(); err != nil {
		return nil, err
	}
	go s.forward()
	return s, nil
}

// Set replaces the active faults. They also affect open connections.
func (s *Shaper) Set(faults Faults) error {
	rules := []rule{{match: fromPort(s.sshPort)}, {match: toPort(s.sshPort)}}
	for host := range faults {
		address, err := netip.ParseAddr(host)
		if err != nil {
			return err
		}
		rules = append(rules, rule{match: toAddress(address), divert: len(faults.Between(s.address, host)) > 0})
	}
	const anyClient = ""
	rules = append(rules, rule{match: fromPort(s.clientPort), divert: len(faults.Between(s.address, anyClient)) > 0})

	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = faults
	return s.filters.replace(rules)
}

func (s *Shaper) linkTo(address string) Link {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.faults.Between(s.address, address)
}

type delayed struct {
	frame frame
	due   time.Time
}

// queueLength is how many frames can be under way to one address. It is the default of tc-netem(8).
const queueLength = 1000

// forward drops or queues each diverted frame. Each destination has its own queue, because frames must stay in order and delays
// differ between links.
func (s *Shaper) forward() {
	queues := map[string]chan delayed{}
	buffer := make([]byte, maxFrame)
	for {
		f := s.socket.receive(buffer)
		now := time.Now()
		to := f.destination()
		delay, arrives := s.linkTo(to).carry(now)
		if !arrives {
			continue
		}
		if queues[to] == nil {
			queues[to] = make(chan delayed, queueLength)
			go s.deliver(queues[to])
		}
		select {
		case queues[to] <- delayed{slices.Clone(f), now.Add(delay)}:
		default:
		}
	}
}

func (s *Shaper) deliver(queue <-chan delayed) {
	for d := range queue {
		<-time.After(time.Until(d.due))
		s.socket.send(d.frame, s.filters.index)
	}
}
