package site

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// Down returns why no etcd runs on a host, "" if one runs or is about to. A request to such a host would wait for its
// time-out.
func (s *Site) Down(ctx context.Context, h harness.Host) string {
	state, err := h.Etcd(ctx)
	s.NoteLost(h, err)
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
		return fmt.Sprintf("etcd there has ended %d times, and last %s", state.Exits, state.LastExit)
	}
	return "etcd there: " + state.String()
}

// Look asks the members of these hosts once, and returns their views in the hosts' order.
func (s *Site) Look(ctx context.Context, hosts []harness.Host) []harness.MemberView {
	return s.Views(ctx, hosts, Names(hosts))
}

// Views is Look for evidence: it repeats requests that time out, except to the hosts in once.
func (s *Site) Views(ctx context.Context, hosts []harness.Host, once []string) []harness.MemberView {
	views := make([]harness.MemberView, len(hosts))
	var asking crew.Crew
	for i, t := range s.TargetsOf(hosts) {
		asking.Go(func() {
			switch down := s.Down(ctx, hosts[i]); {
			case down != "":
				views[i] = harness.MemberView{Host: t.Host, Error: down}
			case slices.Contains(once, t.Host):
				views[i] = observe.Members(ctx, []observe.Target{t})[0]
			default:
				views[i] = observe.Views(ctx, []observe.Target{t})[0]
			}
		})
	}
	asking.Wait()
	return views
}
