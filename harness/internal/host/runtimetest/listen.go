package runtimetest

import (
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// recorder keeps the events of a host.
type recorder struct {
	mu     sync.Mutex
	events []harness.HostEvent
}

func (r *recorder) note(e harness.HostEvent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = append(r.events, e)
}

func (r *recorder) kinds() []harness.HostEventKind {
	r.mu.Lock()
	defer r.mu.Unlock()
	var kinds []harness.HostEventKind
	for _, e := range r.events {
		kinds = append(kinds, e.Kind)
	}
	return kinds
}
