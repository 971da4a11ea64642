package drill

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// checkDatabaseFits returns an error if a large database exceeds the members' quota, or its copies do not fit on this
// machine's disk.
func (d *drill) checkDatabaseFits(ctx context.Context, rt harness.Runtime) error {
	size := d.recorder.DatabaseBytes
	if !dbsize.IsLarge(size) {
		return nil
	}
	if err := layout.CheckQuota(d.plan.members(d.site.Cluster.Args), size); err != nil {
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
	copies := d.plan.databaseCopies(d.opts)
	each := size + size/32 + copyHeadroom
	if err := snapshot.HasRoom(dir, int64(copies)*each); err != nil {
		return fmt.Errorf("the drill needs %d copies of the database of %s: %w", copies, words.Bytes(size), err)
	}
	return nil
}

// copyHeadroom is added to each copy of the database, for the clients' writes and the write-ahead logs.
const copyHeadroom = 128 << 20

// databaseCopies returns how many copies of the database a drill needs at once. For a runbook in system containers, that
// includes the free space that package debianhosts requires after the fault.
func (p *plan) databaseCopies(o Options) int {
	hosts := len(p.hosts)
	copies := 2 * hosts // a snapshot, and the database that is restored from it
	if p.layout == nil || p.kind != byRunbook {
		return copies
	}
	if !slices.ContainsFunc(p.scenario.Break, ruinsData) {
		copies += hosts - len(p.layout.Lost) // the survivors' old data
	}

	places := hosts + 2 // a backup is also on the workstation and in the store
	switch {
	case o.RestoreOnly:
		copies += places
	case p.scenario.Backups.Every > 0:
		copies += backups.BeforeStrike * places
	}
	return copies
}

func ruinsData(f harness.Fault) bool {
	_, is := f.(fault.RuinData)
	return is
}

// showingProgress returns the work of a stage. With a large database, it also says regularly that the stage is still running.
func (d *drill) showingProgress(p part) func(context.Context) error {
	if !d.recorder.HasLargeDatabase() || d.plan.kind.gameDay {
		return p.do
	}
	return func(ctx context.Context) error {
		began := time.Now()
		defer crew.InBackground(ctx, func(ctx context.Context) {
			for wait.For(ctx, dbsize.ProgressInterval) == nil {
				d.recorder.SayRoutine(harness.PhaseEvent, "", "still running after %.0f s: %s", time.Since(began).Seconds(), p.name)
			}
		})()
		return p.do(ctx)
	}
}
