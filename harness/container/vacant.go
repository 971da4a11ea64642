//go:build linux

package container

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// vacancies is a pool of containers whose hosts were destroyed. A replacement host with the same name reuses the container,
// because creating one would add seconds to the measured outage.
type vacancies struct {
	mu     sync.Mutex
	byHost map[string]*realMachine
	closed bool
}

// vacate kills a machine's host, erases its disk, and keeps its container. It reports whether that worked.
func (v *vacancies) vacate(ctx context.Context, m *realMachine) bool {
	if v.isClosed() || m.switchOff(ctx, realhost.ModeErase) != nil {
		return false
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return false
	}
	v.byHost[m.member.Host] = m
	return true
}

func (v *vacancies) isClosed() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.closed
}

// take removes and returns the pooled machine for a host name, or nil.
func (v *vacancies) take(host string) *realMachine {
	v.mu.Lock()
	defer v.mu.Unlock()
	former := v.byHost[host]
	delete(v.byHost, host)
	return former
}

// close removes the vacant containers, also when ctx has ended. From then on, vacate keeps none.
func (v *vacancies) close(ctx context.Context) error {
	ctx, cancel := cleanupContext(ctx)
	defer cancel()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.closed = true
	machines := slices.Collect(maps.Values(v.byHost))
	clear(v.byHost)
	return crew.Do(machines, func(m *realMachine) error { return m.machine.Destroy(ctx) })
}

// Destroy removes the host and its disk. The container of a host with a user namespace stays for its replacement.
func (m *realMachine) Destroy(ctx context.Context) error {
	hasBooted := m.host.Load() != nil
	hasMoved := m.place().address != m.member.Address // a reused container would keep the changed address
	if m.hasUserNamespace && hasBooted && !hasMoved && m.vacancies.vacate(ctx, m) {
		return nil
	}
	return m.machine.Destroy(ctx)
}

// containerFor returns a container for machine i: its vacant one if that suits the request, or else a new one.
func (k *realRack) containerFor(ctx context.Context, i int, r request) (*machine, error) {
	host := k.machines[i].Host
	if former := k.vacancies.take(host); former != nil {
		if former.adaptTo(ctx, r) {
			return &machine{engine: former.engine, name: former.name, id: former.id, place: k.placeOf(host), attach: r.attach, direct: former.direct}, nil
		}
		clean, cancel := cleanupContext(ctx)
		defer cancel()
		if err := former.machine.Destroy(clean); err != nil {
			return nil, err
		}
	}
	if k.hasUserNamespace(i) {
		return k.createDirect(ctx, host, k.endpoint(i), r)
	}
	return k.create(ctx, host, k.endpoint(i), r)
}

// adaptTo gives a vacant container the setup of a request, and reports whether the container then suits the request.
func (m *realMachine) adaptTo(ctx context.Context, r request) bool {
	if m.settings != r.settings {
		return false
	}
	return m.setup == r.setup || m.engine.putFile(ctx, m.id, realhost.SetupPath, r.setup) == nil
}
