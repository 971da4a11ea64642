package livecluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// AwaitLeader transfers leadership to the member on one of these hosts, until that member says that it leads.
func (c Client) AwaitLeader(ctx context.Context, hosts []harness.Host, host string) error {
	return wait.Until(ctx, wait.Often, "the member on "+host+" is the leader", func(ctx context.Context) (bool, string) {
		views := c.Look(ctx, hosts)
		if leaderOf(views) == host {
			return true, ""
		}
		if err := c.moveLeader(ctx, hosts, views, host); err != nil {
			return false, err.Error()
		}
		return false, "the leader has agreed to the transfer"
	})
}

// moveLeader asks the leader in these views to transfer leadership to the member on a host.
func (c Client) moveLeader(ctx context.Context, hosts []harness.Host, views []harness.MemberView, host string) error {
	leader := leaderOf(views)
	next := slices.IndexFunc(views, func(v harness.MemberView) bool { return v.Host == host && v.MemberID != 0 })
	if leader == "" || next < 0 {
		return fmt.Errorf("the leader or the member on %s did not respond", host)
	}
	conn, err := c.dial(named(hosts, leader))
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.MoveLeader(ctx, views[next].MemberID)
	return err
}
