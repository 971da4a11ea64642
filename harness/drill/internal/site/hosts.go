package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/text"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// Build orders the hosts that the cluster is created on, all at once.
func (s *Site) Build(ctx context.Context, rt harness.Runtime) (err error) {
	if s.rack, err = rt.Build(ctx, s.ID); err != nil {
		return err
	}
	var wg crew.Crew
	errs := make([]error, len(s.Born))
	for i, name := range s.Born {
		wg.Go(func() { errs[i] = s.provision(ctx, name) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	for _, name := range s.Born {
		s.desk.Flags[name] = s.bornFlags(name)
	}
	if err := s.Everywhere(ctx, s.issueTo); err != nil {
		return err
	}
	s.Mark(harness.Provisioned)
	s.Say(harness.DrillEvent, "", "%s up on the %s runtime", text.Count(len(s.Born), "host"), rt.Name())
	return nil
}

// ProvisionAll orders new hosts at once, because their time to start counts as outage. It returns the error of the first
// name that has one. harness.NewHosts calls it.
func (s *Site) ProvisionAll(ctx context.Context, names []string) error {
	var wg crew.Crew
	errs := make([]error, len(names))
	for i, name := range names {
		wg.Go(func() { errs[i] = s.Provision(ctx, name) })
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// provision orders one host and notes its addresses.
func (s *Site) provision(ctx context.Context, name string) error {
	log, err := s.Log(name)
	if err != nil {
		return err
	}
	h, err := s.rack.Provision(ctx, harness.HostSpec{Name: name, Event: s.hostEvent, Log: log, Faultable: s.Faultable})
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosts[name], s.reached[name] = h, h.ClientAddress()
	scheme := s.Given.TLS.Scheme()
	s.desk.Peers[name] = fmt.Sprintf("%s://%s:%d", scheme, h.PeerAddress(), harness.PeerPort)
	s.desk.Clients[name] = fmt.Sprintf("%s://%s:%d", scheme, h.PeerAddress(), harness.ClientPort)
	return nil
}

// TearDown removes the hosts. With keep, those stay that can outlive the drill.
func (s *Site) TearDown(ctx context.Context, keep bool) error {
	if s.rack == nil {
		return nil
	}
	if !keep {
		s.Quiet()
		s.Say(harness.DrillEvent, "", "the drill is over: its hosts are removed")
		s.over.Store(true)
	}
	return s.rack.Close(ctx, keep)
}

// HowToEnter tells a person how to get onto each host.
func (s *Site) HowToEnter() (how []string) {
	for _, h := range s.Present() {
		how = append(how, s.rack.HowToEnter(h.Name()))
	}
	return how
}

// Everywhere does something on every host that is present, at once.
func (s *Site) Everywhere(ctx context.Context, do func(context.Context, harness.Host) error) error {
	hosts := s.Present()
	errs := make([]error, len(hosts))
	var wg crew.Crew
	for i, h := range hosts {
		wg.Go(func() { errs[i] = do(ctx, h) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// Host returns the host of this name, nil if it is gone or never was.
func (s *Site) Host(name string) harness.Host {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hosts[name]
}

// Present returns the hosts that are not gone, in the order of EverKnown.
func (s *Site) Present() (hosts []harness.Host) {
	for _, name := range s.EverKnown() {
		if h := s.Host(name); h != nil {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// EverKnown returns the names of all hosts that there are or were: those that the cluster was
// created on first.
func (s *Site) EverKnown() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	later := slices.Sorted(maps.Keys(s.hosts))
	return append(slices.Clone(s.Born), slices.DeleteFunc(later, func(name string) bool { return slices.Contains(s.Born, name) })...)
}

// Running returns the hosts whose etcd runs, without these.
func (s *Site) Running(ctx context.Context, but []string) (names []string) {
	for _, h := range s.Present() {
		if state, err := h.Etcd(ctx); err == nil && state.PID != 0 && !slices.Contains(but, h.Name()) {
			names = append(names, h.Name())
		}
	}
	return names
}

// Names returns the names of hosts.
func Names(hosts []harness.Host) []string {
	names := make([]string, 0, len(hosts))
	for _, h := range hosts {
		names = append(names, h.Name())
	}
	return names
}

// Select returns those of the present hosts that a selector means.
func (s *Site) Select(ctx context.Context, who harness.Selector) ([]harness.Host, error) {
	return s.SelectAmong(ctx, s.Present(), who)
}

// SelectAmong returns those of these hosts that a selector means. The leader is the member
// that says so of itself.
func (s *Site) SelectAmong(ctx context.Context, hosts []harness.Host, who harness.Selector) ([]harness.Host, error) {
	leader := ""
	if who.NeedsLeader() {
		for _, v := range s.Look(ctx, hosts) {
			if v.Error == "" && v.Leader != 0 && v.Leader == v.MemberID {
				leader = v.Host
			}
		}
	}
	selected, err := who.Select(Names(hosts), leader)
	if err != nil {
		return nil, err
	}
	out := make([]harness.Host, 0, len(selected))
	for _, name := range selected {
		out = append(out, hosts[slices.IndexFunc(hosts, func(h harness.Host) bool { return h.Name() == name })])
	}
	return out, nil
}

// Targets are the members of all present hosts, as we reach them.
func (s *Site) Targets() []observe.Target { return s.TargetsOf(s.Present()) }

// TargetsOf are the members of these hosts, as we reach them.
func (s *Site) TargetsOf(hosts []harness.Host) []observe.Target {
	targets := make([]observe.Target, 0, len(hosts))
	for _, h := range hosts {
		targets = append(targets, observe.Target{Host: h.Name(), Endpoint: h.ClientAddress(), TLS: s.TLS})
	}
	return targets
}

// URLs returns the peer URL and the client URL of a host, as other hosts reach it.
func (s *Site) URLs(host string) (peer, client string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.desk.Peers[host], s.desk.Clients[host]
}

// Reached returns where a host's etcd is, or was, reached from here.
func (s *Site) Reached(host string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reached[host]
}

// HostsEvidence returns where each host's etcd is reached, and what is wrong with its manifests.
func (s *Site) HostsEvidence(ctx context.Context) []harness.SiteHost {
	hosts := []harness.SiteHost{}
	for _, name := range s.EverKnown() {
		is := harness.SiteHost{Host: name}
		is.PeerURL, is.ClientURL = s.URLs(name)
		if h := s.Host(name); h != nil {
			state, err := h.Etcd(ctx) // one that is off runs nothing
			s.NoteLost(h, err)
			is.Problem = state.Problem
			if h, ok := h.(harness.Impairable); ok {
				for _, i := range h.Impairments() {
					is.Impairments = strings.TrimPrefix(is.Impairments+"; "+i.Text, "; ")
				}
			}
		}
		hosts = append(hosts, is)
	}
	return hosts
}
