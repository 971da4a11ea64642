package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// errRackClosed is returned when a host is requested after Close.
var errRackClosed = errors.New("the drill's hosts have been shut down")

// Hosts tracks the hosts of one drill by name. Each name has a place of type P, which holds the addresses that the runtime
// assigned. The place outlives the host, so a replacement with the same name gets the same addresses. Hosts with different
// names can be provisioned in parallel. The zero value is ready for use.
type Hosts[P any] struct {
	mu     sync.Mutex
	closed bool
	slots  map[string]*slot[P]
	taken  int // number of places allocated so far

	impairments impairments
	erasing     bool // see EraseIfAbandoned
}

// slot holds the place and the current host for one name. Its mutex is held during provisioning.
type slot[P any] struct {
	place P
	mu    sync.Mutex
	host  *Host // nil until a host has started
}

// EraseIfAbandoned makes each host erase its disk when its watchdog stops it. Call it before Provision, and only for hosts that
// are containers or pods.
func (r *Hosts[P]) EraseIfAbandoned() { r.erasing = true }

// Provision creates a host. If the name is new, it calls find with the number of places allocated so far to allocate another;
// calls to find are serialized. build must return a running host, or clean up after its failure. Provision fails if a host with
// this name exists and has not been destroyed.
func (r *Hosts[P]) Provision(ctx context.Context, spec harness.HostSpec, find func(taken int) (P, error), build func(P) (*Host, error)) (harness.Host, error) {
	host, err := r.provision(ctx, spec.Name, find, build)
	if err != nil {
		return nil, fmt.Errorf("provision %s: %w", spec.Name, diskspace.FullFromText(err))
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
	if r.isClosed() { // Close may have been called while we waited for the lock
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
		if err := host.Heal(ctx); err != nil { // sends all current addresses and faults to every host
			return nil, errors.Join(err, host.Destroy(context.WithoutCancel(ctx)))
		}
	}
	if r.erasing {
		if err := watchdog.MarkForErasure(ctx, host); err != nil {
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

// Place returns the addresses assigned to a name, even if its host has been destroyed.
func (r *Hosts[P]) Place(name string) (place P, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.slots[name]; s != nil {
		return s.place, true
	}
	return place, false
}

// Close calls end for all hosts in parallel, closes their sessions, and prevents further provisioning. It returns the places so
// that the caller can release them. Later calls do nothing, and set again to true.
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
	err = crew.Do(slices.Collect(maps.Values(r.slots)), func(s *slot[P]) error {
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
