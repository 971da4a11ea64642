package livecluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Down returns why etcd is not running on a host, or "" if it is running or about to start. Callers use it to avoid requests
// that could only time out.
func (c Client) Down(ctx context.Context, h harness.Host) string {
	state, err := h.Etcd(ctx)
	if errors.Is(err, harness.ErrAgentLost) && c.AgentLost != nil {
		c.AgentLost(h.Name(), err)
	}
	switch {
	case errors.Is(err, harness.ErrHostOff), errors.Is(err, harness.ErrHostGone), errors.Is(err, harness.ErrAgentLost):
		return err.Error()
	case err != nil || state.PID != 0:
		return ""
	case !state.Manifest, state.Problem != "", state.Exits > 1 && !state.LastExit.Asked:
		return Silence(state)
	}
	return ""
}

// Silence explains why an etcd in this state does not answer.
func Silence(state harness.EtcdState) string {
	if state.Exits > 1 {
		return fmt.Sprintf("etcd there has exited %d times; most recently it %s", state.Exits, state.LastExit)
	}
	return "etcd there: " + state.String()
}

// Look asks the members of these hosts once, and returns their views in the hosts' order.
func (c Client) Look(ctx context.Context, hosts []harness.Host) []harness.MemberView {
	return c.Views(ctx, hosts, Names(hosts))
}

// Views is like Look, but retries requests that time out, because its result goes into the evidence. Hosts listed in once are
// not retried.
func (c Client) Views(ctx context.Context, hosts []harness.Host, once []string) []harness.MemberView {
	return crew.Map(hosts, func(h harness.Host) harness.MemberView {
		ask := observe.Views
		if slices.Contains(once, h.Name()) {
			ask = observe.Members
		}
		return c.view(ctx, h, func(ctx context.Context) harness.MemberView { return ask(ctx, c.Targets(h))[0] })
	})
}

// view returns the result of ask. If the host's etcd is or goes down, it returns at once with the reason as the view's error.
func (c Client) view(ctx context.Context, h harness.Host, ask func(context.Context) harness.MemberView) harness.MemberView {
	down := c.Down(ctx, h)
	if down != "" {
		return harness.MemberView{Host: h.Name(), Error: down}
	}
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	var view harness.MemberView
	var asker crew.Crew
	asker.Go(func() {
		defer cancel()
		view = ask(asking)
	})
	tick := time.NewTicker(2 * wait.Often)
	defer tick.Stop()
	for asking.Err() == nil {
		select {
		case <-asking.Done():
		case <-tick.C:
			down = c.Down(ctx, h)
			if down != "" {
				cancel()
			}
		}
	}
	asker.Wait()
	if down != "" {
		return harness.MemberView{Host: h.Name(), Error: down}
	}
	return view
}

// Select returns the hosts that a selector chooses among these. It asks their members if the selector needs the leader.
func (c Client) Select(ctx context.Context, hosts []harness.Host, selector harness.Selector) ([]harness.Host, error) {
	leader := ""
	if selector.NeedsLeader() {
		leader = leaderOf(c.Look(ctx, hosts))
	}
	names, err := selector.Select(Names(hosts), leader)
	return named(hosts, names...), err
}

// leaderOf returns the host whose member says that it is the leader, "" if none does.
func leaderOf(views []harness.MemberView) (host string) {
	for _, v := range views {
		if v.Error == "" && v.Leader != 0 && v.Leader == v.MemberID {
			host = v.Host
		}
	}
	return host
}

// Names returns the names of hosts.
func Names(hosts []harness.Host) []string {
	names := make([]string, 0, len(hosts))
	for _, h := range hosts {
		names = append(names, h.Name())
	}
	return names
}

// named returns the hosts that have these names, in the order of the names.
func named(hosts []harness.Host, names ...string) (found []harness.Host) {
	for _, name := range names {
		if at := slices.Index(Names(hosts), name); at >= 0 {
			found = append(found, hosts[at])
		}
	}
	return found
}
