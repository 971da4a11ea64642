//go:build linux

package container

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ReuseContainers lets each drill on real hosts take over the network and the containers of a finished one. Its hosts still
// get new disks, namespaces and keys. Call stop after the last drill: it removes the containers, also when ctx has ended.
func (r *Runtime) ReuseContainers() (stop func(ctx context.Context) error) {
	r.idle.setWanted(true)
	return func(ctx context.Context) error {
		r.idle.setWanted(false)
		var errs []error
		for _, k := range r.idle.takeAll() {
			errs = append(errs, k.removeVacant(ctx))
		}
		return errors.Join(errs...)
	}
}

// idleRacks has the closed racks whose containers are all vacant. Each keeps the name, the labels and the lock of its first
// drill, so a sweep spares it while this process lives, and removes it afterwards.
type idleRacks struct {
	mu     sync.Mutex
	wanted bool
	racks  []*realRack
}

func (i *idleRacks) setWanted(wanted bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.wanted = wanted
}

func (i *idleRacks) areWanted() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.wanted
}

// add adds a rack, and reports whether it is still wanted.
func (i *idleRacks) add(k *realRack) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.wanted {
		i.racks = append(i.racks, k)
	}
	return i.wanted
}

// take returns a rack that had machines of these names at the same endpoints, or nil.
func (i *idleRacks) take(machines []layout.Member) *realRack {
	i.mu.Lock()
	defer i.mu.Unlock()
	for at, k := range i.racks {
		if slices.EqualFunc(k.machines, machines, func(a, b layout.Member) bool { return a.Host == b.Host }) {
			i.racks = slices.Delete(i.racks, at, at+1)
			return k
		}
	}
	return nil
}

func (i *idleRacks) takeAll() []*realRack {
	i.mu.Lock()
	defer i.mu.Unlock()
	racks := i.racks
	i.racks = nil
	return racks
}

// open gives the rack the network and the containers of an idle rack, or else a new network.
func (k *realRack) open(ctx context.Context, r *Runtime, drill string) (err error) {
	if idle := r.idle.take(k.machines); idle != nil {
		k.rack = idle.withoutHosts()
		k.vacancies = idle.vacancies
		return nil
	}
	k.vacancies = &vacancies{byHost: map[string]*realMachine{}}
	k.rack, err = newRack(ctx, r, drill, true)
	return err
}

// handOver destroys the hosts, and leaves the rack to the next drill.
func (k *realRack) handOver(ctx context.Context) error {
	ctx, cancel := closing(ctx)
	defer cancel()
	_, err := k.closeHosts(ctx, false)
	if err == nil && k.runtime.idle.add(k) {
		return nil
	}
	return errors.Join(k.closeError(err), k.removeVacant(ctx))
}

// removeVacant removes a rack that has no hosts, also when ctx has ended.
func (k *realRack) removeVacant(ctx context.Context) error {
	ctx, cancel := closing(ctx)
	defer cancel()
	return k.closeError(errors.Join(k.vacancies.close(ctx), k.release(ctx, false)))
}
