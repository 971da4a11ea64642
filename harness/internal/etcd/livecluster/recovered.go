package livecluster

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Recovered gives post-recovery tests access to the recovered cluster. It implements harness.Recovered.
type Recovered struct {
	Client Client
	Hosts  []harness.Host // all hosts, including those without a cluster member
	// Evidence supplies the members' hosts and views, the prefix for keys, and the election timeout.
	Evidence harness.Evidence
	IsDead   func(context.Context, harness.Host) bool // reports whether a host is off and was abandoned by the recovery; may be nil
	Stuck    []string                                 // hosts whose members are known not to serve
	Slack    time.Duration                            // added to time limits, for members with slow settings or much data
	Acked    func()                                   // called for each acknowledged write; may be nil
}

// ExtraTime returns how much longer than usual a post-recovery test must wait for these members.
func (r Recovered) ExtraTime() time.Duration { return r.Slack }

// NeedsManualStart reports whether nothing starts a host's etcd at boot, as before the disaster.
func (r Recovered) NeedsManualStart(host string) bool {
	return slices.ContainsFunc(r.Evidence.Site, func(h harness.SiteHost) bool {
		return h.Host == host && h.ProblemKind == harness.ProblemRestartPolicy && r.Evidence.Settings.HadProblem(h)
	})
}

// Select returns the members' hosts that a selector chooses.
func (r Recovered) Select(ctx context.Context, selector harness.Selector) ([]harness.Host, error) {
	return r.Client.Select(ctx, r.members(), selector)
}

// members returns the hosts that belonged to the cluster when the evidence was collected.
func (r Recovered) members() []harness.Host {
	return slices.DeleteFunc(slices.Clone(r.Hosts), func(h harness.Host) bool { return !slices.Contains(r.Evidence.Hosts, h.Name()) })
}

// Dead returns the powered-off hosts that the recovery abandoned.
func (r Recovered) Dead(ctx context.Context) []harness.Host {
	return slices.DeleteFunc(slices.Clone(r.Hosts), func(h harness.Host) bool { return r.IsDead == nil || !r.IsDead(ctx, h) })
}

// Hashes queries every member for its hash at a revision. Compaction changes that hash (etcd's server/storage/mvcc/hash.go), so
// if any member has auto-compaction enabled, Hashes instead hashes the current keys, except leased keys and those written by
// post-recovery tests.
func (r Recovered) Hashes(ctx context.Context, revision int64) (hashes []harness.MemberHash) {
	targets := r.Client.Targets(r.members()...)
	if !slices.ContainsFunc(r.members(), func(h harness.Host) bool {
		state, _ := h.Etcd(ctx) // an unreachable host is reported in its MemberHash.Error
		return compacts.MatchString(state.Settings)
	}) {
		return observe.HashesWithin(ctx, targets, revision, time.Minute+r.Slack)
	}
	for _, t := range targets {
		_, keys, err := observe.Dump(ctx, t, r.Evidence.TrafficPrefix+"trial/", discard{})
		hash := harness.MemberHash{Host: t.Host, Revision: revision, Hash: crc32.ChecksumIEEE([]byte(keys.Digest))}
		if err != nil {
			hash.Error = err.Error()
		}
		hashes = append(hashes, hash)
	}
	return hashes
}

var compacts = lazyregexp.New(`(?m)^auto-compaction-retention=.*[1-9]`)

type discard struct{}

func (discard) Add(harness.KeyState) error { return nil }

// Look asks the members on these hosts for their views once.
func (r Recovered) Look(ctx context.Context, hosts []harness.Host) []harness.MemberView {
	return r.Client.Look(ctx, hosts)
}

// Members queries every member for its view of the cluster. It does not retry if the member is stuck or the cluster has no
// quorum.
func (r Recovered) Members(ctx context.Context) []harness.MemberView {
	if !r.hasQuorum(r.up(ctx)) {
		return r.Look(ctx, r.members())
	}
	return r.Client.Views(ctx, r.members(), r.Stuck)
}

// up returns the hosts whose members may serve.
func (r Recovered) up(ctx context.Context) []string {
	return Names(slices.DeleteFunc(r.members(), func(h harness.Host) bool {
		return slices.Contains(r.Stuck, h.Name()) || r.Client.Down(ctx, h) != ""
	}))
}

// hasQuorum reports whether these hosts are a majority of the voters that one of them listed when the evidence was
// collected.
func (r Recovered) hasQuorum(hosts []string) bool {
	return slices.ContainsFunc(r.Evidence.After, func(v harness.MemberView) bool {
		voters := slices.DeleteFunc(slices.Clone(v.Members), func(m harness.Member) bool { return m.Learner })
		return slices.Contains(hosts, v.Host) && len(hosts) > len(voters)/2
	})
}

// unreachable reports whether these hosts are members and cannot acknowledge a write: none of them is up, or too few
// members are.
func (r Recovered) unreachable(ctx context.Context, hosts []string) bool {
	if slices.ContainsFunc(hosts, func(h string) bool { return !slices.Contains(r.Evidence.Hosts, h) }) {
		return false
	}
	up := r.up(ctx)
	return !r.hasQuorum(up) || !slices.ContainsFunc(hosts, func(h string) bool { return slices.Contains(up, h) })
}

// transferMargin is how much longer than an election timeout a transfer of leadership may take.
const transferMargin = 4 * time.Second

// Lead transfers leadership to the member on a host.
func (r Recovered) Lead(ctx context.Context, host string) error {
	views := r.Members(ctx)
	ctx, cancel := context.WithTimeout(ctx, max(r.Evidence.ElectionTimeout, harness.ElectionTimeout)+transferMargin)
	defer cancel()
	return r.Client.moveLeader(ctx, r.Hosts, views, host)
}

// Write puts n new keys under the traffic prefix. They are not added to the operation log, because the data that is checked
// against that log has already been read.
func (r Recovered) Write(ctx context.Context, below string, n int, hosts []string) (acked int, err error) {
	err = r.retry(ctx, fmt.Sprintf("%d keys are written", n), hosts, func(_ context.Context, c *clientv3.Client) (err error) {
		acked, err = r.putKeys(ctx, c, below, acked, n)
		return err
	})
	return acked, err
}

// putKeys goes on writing until n keys are acknowledged. Each write has its own time limit, because one limit for all would
// cut off writes to a slow disk.
func (r Recovered) putKeys(ctx context.Context, kv clientv3.KV, below string, acked, n int) (int, error) {
	for ; acked < n; acked++ {
		key := r.prefix(below) + strconv.Itoa(acked)
		request, cancel := context.WithTimeout(ctx, requestTimeout)
		_, err := kv.Put(request, key, key)
		cancel()
		if err != nil {
			return acked, err
		}
		if r.Acked != nil {
			r.Acked()
		}
	}
	return acked, nil
}

// Read counts the keys that Write put.
func (r Recovered) Read(ctx context.Context, below string, hosts []string) (found int, err error) {
	err = r.retry(ctx, "the written keys are counted", hosts, func(ctx context.Context, c *clientv3.Client) error {
		resp, err := c.Get(ctx, r.prefix(below), clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err == nil {
			found = int(resp.Count)
		}
		return err
	})
	return found, err
}

func (r Recovered) prefix(name string) string {
	return r.Evidence.TrafficPrefix + "trial/" + name + "/"
}

// retry is like Client.Retry, but gives up if the hosts are still unreachable after two election timeouts.
func (r Recovered) retry(ctx context.Context, condition string, hosts []string, request Request) error {
	elected := time.Now().Add(2 * r.Evidence.ElectionTimeout)
	return r.Client.Retry(ctx, fmt.Sprintf("%s through %v", condition, hosts), named(r.Hosts, hosts...), request, func(err error) error {
		if time.Now().After(elected) && r.unreachable(ctx, hosts) {
			return fmt.Errorf("the members on %v are down or have no quorum: %w", hosts, err)
		}
		return nil
	})
}
