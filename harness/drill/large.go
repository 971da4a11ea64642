package drill

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// checkDatabaseFits returns an error if a large database exceeds the members' quota, or cannot even be preloaded on
// this machine's disk.
func (d *drill) checkDatabaseFits(ctx context.Context, rt harness.Runtime) error {
	size := d.recorder.DatabaseBytes
	if !dbsize.IsLarge(size) {
		return nil
	}
	if err := checkQuotaFits(d.plan.members(d.site.Cluster.Args), size); err != nil {
		return err
	}

	if !optional.UsesTempDisk(ctx, rt) {
		return nil // the hosts' disk is unknown
	}
	dir, err := os.Open(os.TempDir())
	if err != nil {
		return err
	}
	defer dir.Close()
	copies := 2 * len(d.plan.hosts)
	if err := snapshot.HasRoom(dir, int64(copies)*size); err != nil {
		return fmt.Errorf("the hosts need at least %d copies of the database of %s: %w", copies, words.Bytes(size), err)
	}
	return nil
}

// checkQuotaFits returns an error if a member would refuse all writes to a database of this size.
func checkQuotaFits(members []layout.Member, size int64) error {
	for _, m := range members {
		if quota := quotaOf(m); quota > 0 && size >= quota {
			err := fmt.Errorf("a database of %s fills etcd's quota of %s on %s", words.Bytes(size), words.Bytes(quota), m.Hostname)
			return hint.Add(err, "raise %s in the cluster's files or with --etcd-arg, or use a smaller database", settings.QuotaFlag)
		}
	}
	return nil
}

// showingProgress returns the work of a stage. With a large database, it also says regularly that the stage is still running.
func (d *drill) showingProgress(p part) func(context.Context) error {
	if !d.recorder.HasLargeDatabase() || d.plan.kind.gameDay {
		return p.do
	}
	return func(ctx context.Context) error {
		began := time.Now()
		defer parallel.InBackground(ctx, func(ctx context.Context) {
			for wait.For(ctx, dbsize.ProgressInterval) == nil {
				d.recorder.SayRoutine(harness.PhaseEvent, "", "still running after %.0f s: %s", time.Since(began).Seconds(), p.name)
			}
		})()
		return p.do(ctx)
	}
}
