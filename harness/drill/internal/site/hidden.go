package site

import (
	"fmt"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// clientEndpoints are the endpoints that the clients were given, and those that they must not use yet.
type clientEndpoints struct {
	mu        sync.Mutex
	announced []string
	hidden    []string
}

// noEndpoint refuses every connection, because nothing can listen on port 0.
const noEndpoint = "127.0.0.1:0"

// changeEndpoints applies a change, and points the clients at the announced endpoints that are not hidden.
func (s *Site) changeEndpoints(change func(*clientEndpoints)) error {
	e := &s.endpoints
	e.mu.Lock()
	defer e.mu.Unlock()
	change(e)

	clients, _ := s.users()
	if clients == nil {
		return nil
	}
	usable := slices.DeleteFunc(slices.Clone(e.announced), func(endpoint string) bool { return slices.Contains(e.hidden, endpoint) })
	if len(usable) == 0 && len(e.hidden) > 0 {
		usable = []string{noEndpoint}
	}
	return clients.Announce(usable)
}

// Hide keeps the clients away from a host, until its etcd next exits or RevealAll is called. It is for an etcd that the drill itself
// starts without data: no recovery could keep the writes that an empty cluster acknowledges before the recovery begins. Announce
// must have been called.
func (s *Site) Hide(h harness.Host) error {
	return s.changeEndpoints(func(e *clientEndpoints) { e.hidden = append(e.hidden, h.ClientAddress()) })
}

// RevealAll lets the clients reach the hidden hosts.
func (s *Site) RevealAll() error {
	if len(s.hiddenEndpoints()) == 0 {
		return nil
	}
	s.NextGeneration()
	return s.changeEndpoints(func(e *clientEndpoints) { e.hidden = nil })
}

func (s *Site) hiddenEndpoints() []string {
	s.endpoints.mu.Lock()
	defer s.endpoints.mu.Unlock()
	return slices.Clone(s.endpoints.hidden)
}

func (s *Site) isHidden(host string) bool {
	return slices.Contains(s.hiddenEndpoints(), s.Hosts.Reached(host))
}

// followHidden reveals a hidden host when its etcd has ended. From then on, the recovery decides what runs there.
func (s *Site) followHidden(event harness.HostEvent) {
	if event.Kind != harness.EtcdExited && event.Kind != harness.HostUnpowered {
		return
	}
	s.NextGeneration() // the next etcd there may be empty again
	revealed := s.Hosts.Reached(event.Host)
	err := s.changeEndpoints(func(e *clientEndpoints) {
		e.hidden = slices.DeleteFunc(e.hidden, func(endpoint string) bool { return endpoint == revealed })
	})
	if err != nil {
		s.Recorder.Broke(event.Host, fmt.Errorf("announce %s to the clients: %w", event.Host, err))
	}
}
