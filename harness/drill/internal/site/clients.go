package site

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Clients are the clients that write while the drill lasts.
type Clients interface {
	Announce(endpoints []string) error
	RestartCaches(ctx context.Context) error
	RestartCache(name string)
	NextGeneration()
	WatchMember(host, endpoint string)
	UnwatchMember(host string)
}

// SetClients registers the running clients. Pass nil when they have stopped.
func (s *Site) SetClients(all Clients) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients = all
}

// users returns the clients and the control plane. Either may be nil.
func (s *Site) users() (Clients, Kubernetes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.clients, s.kubernetes
}

// Announce points all current and future clients at these hosts.
func (s *Site) Announce(ctx context.Context, hosts []string) error {
	var endpoints []string
	for _, name := range hosts {
		h := s.Hosts.Named(name)
		if h == nil {
			return fmt.Errorf("%w: announce %s: there is no such host", ErrMistake, name)
		}
		endpoints = append(endpoints, h.ClientAddress())
	}
	if err := s.changeEndpoints(func(e *clientEndpoints) { e.announced = endpoints }); err != nil {
		return err
	}
	if _, k := s.users(); k != nil {
		if err := k.Announce(ctx, endpoints); err != nil {
			return err
		}
	}
	s.Recorder.SetAnnounced(hosts)
	return nil
}

// Misdirect points the clients at an endpoint that does not belong to any host, until the next Announce.
func (s *Site) Misdirect(endpoint string) error {
	if clients, _ := s.users(); clients != nil {
		return clients.Announce([]string{endpoint})
	}
	return nil
}

// RestartClients restarts the control plane, if there is one, and the caching clients that simulate Kubernetes components.
func (s *Site) RestartClients(ctx context.Context) error {
	clients, k := s.users()
	if clients == nil {
		return fmt.Errorf("%w: the clients have not started yet, so they cannot be restarted", ErrMistake)
	}
	if k != nil {
		if err := k.Restart(ctx); err != nil {
			return err
		}
	}
	s.recordSwitch(true, apiServer, controllerManager, scheduler)
	return clients.RestartCaches(ctx)
}

// NextGeneration moves clients to new keys, if there are any clients yet.
func (s *Site) NextGeneration() {
	if clients, _ := s.users(); clients != nil {
		clients.NextGeneration()
	}
}

// followProcess gives each etcd process a watcher for as long as it runs.
func (s *Site) followProcess(e harness.HostEvent) {
	clients, _ := s.users()
	if clients == nil {
		return
	}
	switch {
	case s.isHidden(e.Host):
		s.followHidden(e)
	case e.Kind == harness.EtcdStarted, e.Kind == harness.EtcdExited && s.Provider.Member(e.Host).SharesHost:
		clients.WatchMember(e.Host, s.Hosts.Reached(e.Host))
	case e.Kind == harness.EtcdExited, e.Kind == harness.HostUnpowered, e.Kind == harness.HostDestroyed:
		clients.UnwatchMember(e.Host)
	}
}
