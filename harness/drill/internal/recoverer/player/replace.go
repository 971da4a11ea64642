package player

import (
	"cmp"
	"context"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// replace replaces a host's member, following etcd's guide "Runtime reconfiguration". Clients use the other hosts until the new
// member is a voter. underWay is called only after the old member is removed, because etcd may refuse the removal for seconds.
func (p *player) replace(ctx context.Context, host string, learner bool, underWay func()) error {
	all := p.site.Cluster.Initial
	others := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return name == host })
	if err := p.site.Announce(ctx, others); err != nil {
		return err
	}
	p.health.takeDown(host, true)
	if err := p.apply(ctx, host, others, removal(host)); err != nil {
		return err
	}
	underWay()
	err := p.onHost(ctx, func(ctx context.Context) error {
		if err := p.clear(ctx, host); err != nil || !p.model.JoinsUpgraded(host) {
			return err
		}
		return installNewEtcd(ctx, p.site.Hosts.Named(host))
	})
	if err != nil {
		return err
	}
	if err := p.apply(ctx, host, others, addition(host, p.peerURLs(host), learner)); err != nil {
		return err
	}
	if learner {
		return p.join(ctx, host, others)
	}
	if err := p.join(ctx, host, all); err != nil {
		return err
	}
	return p.site.Announce(ctx, all)
}

func removal(host string) change {
	return change{
		name: host + " is removed",
		done: func(m harness.Member) bool { return m.ID == 0 },
		request: func(ctx context.Context, c *clientv3.Client, m harness.Member) error {
			_, err := c.MemberRemove(ctx, m.ID)
			return err
		},
	}
}

func addition(host string, urls []string, learner bool) change {
	return change{
		name: host + " is added",
		done: func(m harness.Member) bool { return m.ID != 0 },
		request: func(ctx context.Context, c *clientv3.Client, _ harness.Member) error {
			add := c.MemberAdd
			if learner {
				add = c.MemberAddAsLearner
			}
			_, err := add(ctx, urls)
			return err
		},
	}
}

// clear leaves a host on, without faults, without a running etcd and without data. It orders a new host for one that is gone.
func (p *player) clear(ctx context.Context, host string) error {
	h := p.site.Hosts.Named(host)
	if h == nil {
		return p.site.OrderNew(ctx, host)
	}
	for _, repair := range []faultkind.Repair{faultkind.Heal, faultkind.PowerOn, faultkind.Continue} {
		if err := p.undo(ctx, h, repair); err != nil {
			return err
		}
	}
	// A host that still boots would start etcd after it was stopped.
	state, err := h.AwaitEtcd(ctx, "the host has booted", func(now harness.EtcdState) bool { return now.Starts+now.Exits > 0 || !now.Manifest })
	if err != nil {
		return err
	}
	if err := p.site.Provider.StopEtcd(ctx, h); err != nil {
		return err
	}
	installed := p.site.Hosts.DataDir(host)
	data := cmp.Or(state.DataDir, installed.Dir)
	wal := cmp.Or(state.WALDir, installed.WAL)
	return supervisor.Run(ctx, h, "rm -rf "+words.Quote(wal)+"/* && "+supervisor.RemoveScript(data+"/member"))
}

// join starts the etcd of a member that was added, and waits until these voters list it as started.
func (p *player) join(ctx context.Context, host string, voters []string) error {
	h := p.site.Hosts.Named(host)
	if err := p.onHost(ctx, func(ctx context.Context) error { return p.site.Rejoin(ctx, h) }); err != nil {
		return err
	}
	if err := p.awaitStart(ctx, h); err != nil {
		return err
	}
	started := change{name: host + " has joined", done: func(m harness.Member) bool { return m.Name != "" }}
	if err := p.apply(ctx, host, voters, started); err != nil {
		return err
	}
	p.health.serves(host)
	return p.onHost(ctx, func(ctx context.Context) error { return supervisor.Restore(ctx, h) })
}
