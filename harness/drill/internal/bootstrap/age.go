package bootstrap

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// ageCommands returns the lines of restoreScript that make the restored member look long-running: see package ageing.
func (c *Cluster) ageCommands() string {
	if !c.Plan.Aged {
		return ""
	}
	if c.Plan.isUsersSnapshot() {
		return `firedrill-age log "$data/preload/member"` // a user's snapshot has its real history
	}
	return `firedrill-age all "$data/preload/member"`
}

// confirmAge checks and records that etcd started from the data that ageCommands prepared. A unit or a wrapper script may give
// etcd a different data directory than its settings name.
func (c *Cluster) confirmAge(ctx context.Context) error {
	if !c.Plan.Aged {
		return nil
	}
	var view harness.MemberView
	err := wait.Until(ctx, wait.Often, "the cluster's Raft term is known", func(ctx context.Context) (bool, string) {
		view = observe.Members(ctx, c.Site.Hosts.Targets()[:1])[0]
		return view.Error == "", fmt.Sprintf("%s: %s", view.Host, view.Error)
	})
	if err != nil {
		return err
	}

	recorder := c.Site.Recorder
	if view.Term < ageing.Term {
		recorder.Say(harness.WarningEvent, view.Host,
			"could not simulate a long-running cluster, because etcd did not start from the data in %s", c.Site.Hosts.DataDir(view.Host).Dir)
		return nil
	}
	recorder.SetAged()
	recorder.SayRoutine(harness.DrillEvent, "", "simulated a long-running cluster: it has Raft snapshots, and the beginning of its log is purged")
	return nil
}
