package trialsite

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/client"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// Cluster is the recovered cluster as a trial sees it.
type Cluster struct {
	Site  *site.Site
	Stuck []string // hosts whose members are known not to serve
}

// Select returns those of the members' hosts that a selector means.
func (r Cluster) Select(ctx context.Context, who harness.Selector) ([]harness.Host, error) {
	return r.Site.Hosts.SelectAmong(ctx, r.members(), who)
}

// members returns the hosts that were the recovered cluster's when the evidence was collected.
func (r Cluster) members() []harness.Host {
	return slices.DeleteFunc(r.Site.Hosts.Present(), func(h harness.Host) bool { return !slices.Contains(r.Site.Recorder.Evidence().Hosts, h.Name()) })
}

// Dead lists those that were left behind and are off.
func (r Cluster) Dead(ctx context.Context) []harness.Host {
	return slices.DeleteFunc(r.Site.Hosts.Present(), func(h harness.Host) bool { return !r.Site.Hosts.LeftBehind(ctx, h, false) })
}

// Hashes asks every member for its hash at a revision.
func (r Cluster) Hashes(ctx context.Context, revision int64) []harness.MemberHash {
	return observe.Hashes(ctx, r.Site.Hosts.TargetsOf(r.members()), revision)
}

// Members asks every member for its view. If a host is off, its view says so.
func (r Cluster) Members(ctx context.Context) []harness.MemberView {
	return r.Site.Hosts.Views(ctx, r.members(), r.stuck(ctx))
}

// Look asks these hosts for their views once.
func (r Cluster) Look(ctx context.Context, hosts []harness.Host) []harness.MemberView {
	return r.Site.Hosts.Look(ctx, hosts)
}

// stuck returns the hosts that need not be asked twice: without a quorum, all.
func (r Cluster) stuck(ctx context.Context) []string {
	if !r.hasQuorum(r.up(ctx)) {
		return r.Site.Recorder.Evidence().Hosts
	}
	return r.Stuck
}

// up returns the hosts whose members may serve.
func (r Cluster) up(ctx context.Context) []string {
	return site.Names(slices.DeleteFunc(r.members(), func(h harness.Host) bool {
		return slices.Contains(r.Stuck, h.Name()) || r.Site.Hosts.Down(ctx, h) != ""
	}))
}

// hasQuorum reports whether these hosts are enough for a majority of the voters that one of them listed when the
// evidence was collected.
func (r Cluster) hasQuorum(hosts []string) bool {
	return slices.ContainsFunc(r.Site.Recorder.Evidence().After, func(v harness.MemberView) bool {
		voters := slices.DeleteFunc(slices.Clone(v.Members), func(m harness.Member) bool { return m.Learner })
		return slices.Contains(hosts, v.Host) && len(hosts) > len(voters)/2
	})
}

// unreachable reports whether these hosts are members, and cannot acknowledge a write: none of them is up, or too few
// members are.
func (r Cluster) unreachable(ctx context.Context, hosts []string) bool {
	if slices.ContainsFunc(hosts, func(h string) bool { return !slices.Contains(r.Site.Recorder.Evidence().Hosts, h) }) {
		return false
	}
	up := r.up(ctx)
	return !r.hasQuorum(up) || !slices.ContainsFunc(hosts, func(h string) bool { return slices.Contains(up, h) })
}

const (
	// tryPatience bounds one write of a trial, which is then sent again.
	tryPatience = 500 * time.Millisecond
	// tryAgain is how often those that are refused at once are sent again.
	tryAgain = 20 * time.Millisecond
)

// Lead asks the leader to hand its office to a host's member.
func (r Cluster) Lead(ctx context.Context, host string) error {
	var leader string
	var heir uint64
	for _, v := range r.Members(ctx) {
		if v.Error == "" && v.Leader == v.MemberID {
			leader = v.Host
		}
		if v.Host == host {
			heir = v.MemberID
		}
	}
	if leader == "" || heir == 0 {
		return fmt.Errorf("no leader, or no member on %s, was heard", host)
	}
	c, err := client.New([]string{r.Site.Hosts.Named(leader).ClientAddress()}, r.Site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, leadPatience)
	defer cancel()
	_, err = c.MoveLeader(ctx, heir)
	return err
}

// leadPatience bounds the handing over of leadership: an election time-out and some.
const leadPatience = 5 * time.Second

// Write puts n new keys under the traffic's prefix. The dump was taken before,
// so the ledger need not know of them.
func (r Cluster) Write(ctx context.Context, below string, n int, hosts []string) (acked int, err error) {
	err = r.asking(ctx, fmt.Sprintf("put %d keys", n), hosts, func(ctx context.Context, c *clientv3.Client) (bool, error) {
		key := r.below(below) + strconv.Itoa(acked)
		if _, err := c.Put(ctx, key, key); err != nil {
			return false, err
		}
		acked++
		return acked == n, nil
	})
	return acked, err
}

// Read counts what Write put.
func (r Cluster) Read(ctx context.Context, below string, hosts []string) (found int, err error) {
	err = r.asking(ctx, "count the keys put", hosts, func(ctx context.Context, c *clientv3.Client) (bool, error) {
		resp, err := c.Get(ctx, r.below(below), clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err == nil {
			found = int(resp.Count)
		}
		return err == nil, err
	})
	return found, err
}

func (r Cluster) below(name string) string {
	return r.Site.Recorder.Evidence().TrafficPrefix + "trial/" + name + "/"
}

// asking asks these hosts' etcds again and again, until all is done or ctx ends. It gives up sooner if a
// request fails after an election could have ended, and the hosts are unreachable.
func (r Cluster) asking(ctx context.Context, what string, hosts []string, ask func(context.Context, *clientv3.Client) (done bool, err error)) error {
	var endpoints []string
	for _, name := range hosts {
		endpoints = append(endpoints, r.Site.Hosts.Named(name).ClientAddress())
	}
	c, err := client.New(endpoints, r.Site.Certificates.TLS)
	if err != nil {
		return fmt.Errorf("dial %v for a trial: %w", hosts, err)
	}
	defer c.Close()
	tick := time.NewTicker(tryAgain)
	defer tick.Stop()
	elected := time.Now().Add(2 * r.Site.Recorder.Evidence().ElectionTimeout)
	for {
		// One that was sent to a member without leader would wait there for
		// seconds after the others have elected one.
		try, cancel := context.WithTimeout(ctx, tryPatience)
		done, err := ask(try, c)
		cancel()
		switch {
		case done:
			return nil
		case err != nil && ctx.Err() != nil:
			return fmt.Errorf("%s through %v: %w", what, hosts, err)
		case err != nil && time.Now().After(elected) && r.unreachable(ctx, hosts):
			return fmt.Errorf("%s through %v, which are down or have no quorum: %w", what, hosts, err)
		case err != nil:
			select {
			case <-tick.C:
			case <-ctx.Done():
			}
		}
	}
}
