package player

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
)

// change is one change of a host's member.
type change struct {
	name string // as a condition: "m2 is removed"
	// done and request get the host's entry in a member list, or the zero value if it has none.
	done    func(harness.Member) bool
	request func(context.Context, *clientv3.Client, harness.Member) error // nil: the member makes the change itself
}

// apply repeats the request for a change until all these voters list its result. etcd refuses some changes for a while, and
// one that timed out may still take effect.
//
// It waits for every voter, because Raft uses a new configuration only where it was applied, and because a new member takes
// its ID from the list of any peer.
func (p *player) apply(ctx context.Context, host string, voters []string, c change) error {
	return p.await(ctx, c.name, func(ctx context.Context) error {
		views := p.site.Hosts.Client().Look(ctx, p.hostsNamed(voters))
		lagging := slices.IndexFunc(views, func(v harness.MemberView) bool { return !v.Serves || !c.done(p.entryOf(host, v)) })
		if lagging < 0 {
			return nil
		}
		if through, ok := bestOf(views); ok && c.request != nil && !c.done(p.entryOf(host, through)) {
			request := func(ctx context.Context, conn *clientv3.Client) error {
				return c.request(ctx, conn, p.entryOf(host, through))
			}
			if err := p.ask(ctx, through.Host, requestTimeout, request); err != nil {
				return err
			}
		}
		v := views[lagging]
		return fmt.Errorf("%s: %s", v.Host, cmp.Or(v.Error, v.ServeError, "it lists "+v.Membership()))
	})
}

// bestOf returns the view of the leader, or else of any member that serves. Only the leader can promote a learner, and
// a follower may forward that request without its login.
func bestOf(views []harness.MemberView) (best harness.MemberView, ok bool) {
	for _, v := range views {
		if v.Serves && (!ok || v.Leader == v.MemberID) {
			best = v
			ok = true
		}
	}
	return best, ok
}

// peerURLs returns the URLs that a host's member had before the schedule.
func (p *player) peerURLs(host string) []string {
	for _, v := range p.site.Recorder.Evidence().Before {
		for _, m := range v.Members {
			if v.Host == host && m.ID == v.MemberID {
				return m.PeerURLs
			}
		}
	}
	return nil
}

// entryOf returns a host's member in a view. It goes by the URL, because a member has no name before it starts.
func (p *player) entryOf(host string, v harness.MemberView) harness.Member {
	own := p.peerURLs(host)
	for _, m := range v.Members {
		if slices.ContainsFunc(m.PeerURLs, func(url string) bool { return slices.Contains(own, url) }) {
			return m
		}
	}
	return harness.Member{}
}

// promote makes a host's learner a voter, and tells the clients about it.
func (p *player) promote(ctx context.Context, host string) error {
	asked := false
	err := p.apply(ctx, host, p.site.Cluster.Initial, change{
		name: host + " is a voter",
		done: func(m harness.Member) bool { return m.ID != 0 && !m.Learner },
		request: func(ctx context.Context, c *clientv3.Client, m harness.Member) error {
			asked = true
			_, err := c.MemberPromote(ctx, m.ID)
			return err
		},
	})
	if err != nil {
		return err
	}
	if err := p.site.Announce(ctx, p.site.Cluster.Initial); err != nil || asked {
		return err
	}
	return missedError{errors.New("etcd already lists the learner as a voter")}
}

// sparePort is the port of a member's second peer URL. Nothing listens there.
const sparePort = "12380"

// changePeerURL gives a host's member a second peer URL, as before a move, and takes it away again.
func (p *player) changePeerURL(ctx context.Context, host string) error {
	own := p.peerURLs(host)
	peer, _ := p.site.Hosts.URLs(host)
	second, err := url.Parse(peer)
	if err != nil {
		return err
	}
	second.Host = net.JoinHostPort(second.Hostname(), sparePort)
	for _, urls := range [][]string{append(slices.Clone(own), second.String()), own} {
		err := p.apply(ctx, host, p.model.Available(), change{
			name: host + " is listed at " + strings.Join(urls, ","),
			done: func(m harness.Member) bool { return len(m.PeerURLs) == len(urls) },
			request: func(ctx context.Context, c *clientv3.Client, m harness.Member) error {
				_, err := c.MemberUpdate(ctx, m.ID, urls)
				return err
			},
		})
		if err != nil {
			return err
		}
	}
	return nil
}
