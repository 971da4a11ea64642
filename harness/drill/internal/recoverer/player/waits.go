package player

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// These grow with the members' settings and the preloaded data: see site.Site.Limit.
const (
	hostTimeout    = 5 * time.Minute  // one action on a host; a new Pod may wait for its disk
	stallTimeout   = 40 * time.Second // for etcd to reach a required state
	serviceTimeout = 8 * time.Second  // for an election before the next event
	requestTimeout = 3 * time.Second
)

const pollEvery = 2 * wait.Often

// onHost limits the time of an action on a host.
func (p *player) onHost(ctx context.Context, do func(context.Context) error) error {
	return wait.Within(ctx, p.site.Limit(hostTimeout), do)
}

// await repeats attempt until it succeeds. It returns a stalledError on timeout, or if an etcd keeps exiting. The timeout is
// reset while an overlapping fault is active.
func (p *player) await(ctx context.Context, condition string, attempt func(context.Context) error) error {
	limit := p.site.Limit(stallTimeout)
	since := time.Now()
	return wait.UntilOr(ctx, pollEvery, condition, func(ctx context.Context) (bool, string, error) {
		err := attempt(ctx)
		if err == nil {
			return true, "", nil
		}
		if p.health.isDisturbed() {
			since = time.Now()
		}
		if loop := p.health.crashLoop(); loop != nil {
			return false, "", stalledError{loop}
		}
		if time.Since(since) > limit {
			return false, "", stalledError{fmt.Errorf("the wait until %s timed out after %v: %w", condition, limit, err)}
		}
		p.revive(ctx)
		return false, err.Error(), nil
	})
}

// revive starts each etcd that is meant to run and that its supervisor has given up, as systemd does with Restart=no or at its
// start limit.
func (p *player) revive(ctx context.Context) {
	for _, h := range p.site.Hosts.Present() {
		if state, err := h.Etcd(ctx); err == nil && state.PID == 0 && !state.Manifest && !p.health.isDown(h.Name()) {
			_ = p.onHost(ctx, func(ctx context.Context) error { return supervisor.Revive(ctx, h) }) // the caller's wait tries again
		}
	}
}

// awaitStart waits until a host's supervisor has started etcd.
func (p *player) awaitStart(ctx context.Context, h harness.Host) error {
	p.health.bringUp(h.Name())
	starting, cancel := context.WithTimeout(ctx, p.site.Limit(hostTimeout))
	defer cancel()
	return wait.UntilOr(starting, wait.Often, "etcd runs on "+h.Name(), func(ctx context.Context) (bool, string, error) {
		if loop := p.health.crashLoop(); loop != nil {
			return false, "", stalledError{loop}
		}
		state, err := h.Etcd(ctx)
		if err == nil && state.PID == 0 {
			p.revive(ctx)
		}
		return state.PID != 0, state.String(), err
	})
}

// awaitService waits for the available voters to serve requests, so that clients are writing during the next event. A timeout
// is ignored, because faults on other hosts can delay an election.
func (p *player) awaitService(ctx context.Context) {
	if !p.model.HasQuorum() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, p.site.Limit(serviceTimeout))
	defer cancel()
	crew.Each(p.model.Available(), func(_ int, host string) {
		_ = p.await(ctx, host+" serves", func(ctx context.Context) error { return p.serves(ctx, host) })
	})
}

// serves returns an error unless a host's member answers a linearizable read.
func (p *player) serves(ctx context.Context, host string) error {
	if err := observe.FreshServed(ctx, p.site.Hosts.Client().Targets(p.site.Hosts.Named(host))); err != nil {
		return err
	}
	p.health.serves(host)
	return nil
}

// ask sends requests to a host's member through a new client.
func (p *player) ask(ctx context.Context, host string, timeout time.Duration, requests func(context.Context, *clientv3.Client) error) error {
	c, err := client.New([]string{p.site.Hosts.Reached(host)}, p.site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer c.Close()
	return wait.Within(ctx, p.site.Limit(timeout), func(ctx context.Context) error { return requests(ctx, c) })
}

// hostsNamed returns the hosts of these names. None of them may be gone.
func (p *player) hostsNamed(names []string) (hosts []harness.Host) {
	for _, name := range names {
		hosts = append(hosts, p.site.Hosts.Named(name))
	}
	return hosts
}
