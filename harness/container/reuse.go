//go:build linux

package container

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ReuseContainers lets each drill in system containers reuse the network and containers of a finished drill. Its hosts still
// get new disks, namespaces and keys. Call stop after the last drill to remove the containers; it works even if ctx is done.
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

// idleRacks is a pool of racks from finished drills, whose containers are ready for reuse. Each rack keeps the name, labels and
// lock of its first drill, so Sweep removes it only after this process has exited.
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

// add puts a rack in the pool. It returns false instead if reuse has been turned off.
func (i *idleRacks) add(k *realRack) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.wanted {
		i.racks = append(i.racks, k)
	}
	return i.wanted
}

// take removes and returns a rack that had the same machine names in the same order, or nil.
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
	ctx, cancel := cleanupContext(ctx)
	defer cancel()
	_, err := k.closeHosts(ctx, false)
	if err == nil && k.runtime.idle.add(k) {
		return nil
	}
	return errors.Join(k.closeError(err), k.removeVacant(ctx))
}

// removeVacant removes a rack that has no hosts, also when ctx has ended.
func (k *realRack) removeVacant(ctx context.Context) error {
	ctx, cancel := cleanupContext(ctx)
	defer cancel()
	return k.closeError(errors.Join(k.vacancies.close(ctx), k.release(ctx, false)))
}
