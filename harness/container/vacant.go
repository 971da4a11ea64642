//go:build linux

package container

import (
	"context"
	"errors"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
)

// vacancies has the containers of a rack whose hosts were destroyed. A new host of the same name boots in such a container,
// because the engine would need seconds of the outage to create one.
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
	if v.byHost == nil {
		v.byHost = map[string]*realMachine{}
	}
	v.byHost[m.member.Host] = m
	return true
}

func (v *vacancies) isClosed() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.closed
}

// take returns the vacant container of a host, or nil. It removes a container that was created for other settings, such as
// another address.
func (v *vacancies) take(ctx context.Context, host, settings string) (*machine, error) {
	v.mu.Lock()
	former := v.byHost[host]
	delete(v.byHost, host)
	v.mu.Unlock()
	switch {
	case former == nil:
		return nil, nil
	case former.settings == settings:
		return former.machine, nil
	}
	ctx, cancel := closing(ctx)
	defer cancel()
	return nil, former.machine.Destroy(ctx)
}

// close removes the vacant containers, also when ctx has ended. From then on, vacate keeps none.
func (v *vacancies) close(ctx context.Context) error {
	ctx, cancel := closing(ctx)
	defer cancel()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.closed = true
	var errs []error
	for _, m := range v.byHost {
		errs = append(errs, m.machine.Destroy(ctx))
	}
	clear(v.byHost)
	return errors.Join(errs...)
}

// Destroy removes the host and its disk. The container of a host with a user namespace stays for its replacement.
func (m *realMachine) Destroy(ctx context.Context) error {
	if hasBooted := m.host.Load() != nil; hasBooted && m.hasUserNamespace && m.vacancies.vacate(ctx, m) {
		return nil
	}
	return m.machine.Destroy(ctx)
}
