package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/diskfull"
)

// errRackClosed is returned for hosts that are wanted after Close.
var errRackClosed = errors.New("the drill's hosts have been shut down")

// Hosts is the hosts of one rack, by name, each in a place P: the addresses
// that a runtime gave it. A name keeps its place when its host is destroyed, so
// that a new host of the old name stands where the old one stood. Hosts of
// different names come up in parallel. The zero value is ready for use.
type Hosts[P any] struct {
	mu     sync.Mutex
	closed bool
	slots  map[string]*slot[P]
	taken  int // places that were ever made

	impairments impairments
}

// slot is where a host stands. Its mutex is held while a host is put there.
type slot[P any] struct {
	place P
	mu    sync.Mutex
	host  *Host // nil: none came up yet
}

// Provision puts a host into its name's place. For a new name, find makes the
// place, told how many there are; it is not called twice at a time. build
// returns the host powered on, or leaves nothing behind. It is an error if there
// is a host of this name that was not destroyed.
func (r *Hosts[P]) Provision(ctx context.Context, spec harness.HostSpec, find func(taken int) (P, error), build func(P) (*Host, error)) (harness.Host, error) {
	host, err := r.provision(ctx, spec.Name, find, build)
	if err != nil {
		return nil, fmt.Errorf("provision %s: %w", spec.Name, diskfull.FromText(err))
	}
	return host, nil
}

func (r *Hosts[P]) provision(ctx context.Context, name string, find func(int) (P, error), build func(P) (*Host, error)) (*Host, error) {
	if !harness.ValidHostName(name) {
		return nil, errors.New("a host name must be a lowercase DNS label")
	}
	s, err := r.reserve(name, find)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.host != nil && !s.host.gone() {
		return nil, errors.New("a host with this name already exists")
	}
	if r.isClosed() { // while we waited for our turn
		return nil, errRackClosed
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	host, err := build(s.place)
	if err != nil {
		return nil, err
	}
	if host.spec.Faultable != (harness.Faultable{}) {
		host.rack = &r.impairments
		if err := host.Heal(ctx); err != nil { // the others learn its address, and it learns their faults
			return nil, errors.Join(err, host.Destroy(context.WithoutCancel(ctx)))
		}
	}
	s.host = host
	return host, nil
}

func (r *Hosts[P]) reserve(name string, find func(taken int) (P, error)) (*slot[P], error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, errRackClosed
	}
	if s := r.slots[name]; s != nil {
		return s, nil
	}
	place, err := find(r.taken)
	if err != nil {
		return nil, err
	}
	if r.slots == nil {
		r.slots = map[string]*slot[P]{}
	}
	r.slots[name] = &slot[P]{place: place}
	r.taken++
	return r.slots[name], nil
}

func (r *Hosts[P]) isClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.closed
}

// Place is where a host of this name stands, or stood.
func (r *Hosts[P]) Place(name string) (place P, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.slots[name]; s != nil {
		return s.place, true
	}
	return place, false
}

// Close ends every host, all at once, and releases the sessions to them. There
// are no new hosts from here on. again is true if it was called before: nothing
// was done then. places are all that were ever found, for their giving back.
func (r *Hosts[P]) Close(end func(*Host) error) (places []P, again bool, err error) {
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return nil, true, nil
	}
	r.closed = true // from here on nobody adds a slot
	r.mu.Unlock()
	for _, s := range r.slots {
		places = append(places, s.place)
	}
	err = parallel.Do(slices.Collect(maps.Values(r.slots)), func(s *slot[P]) error {
		return crew.Surely(func() error { return s.clear(end) })
	})
	return places, false, err
}

func (s *slot[P]) clear(end func(*Host) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.host == nil {
		return nil
	}
	return errors.Join(end(s.host), s.host.Close())
}
