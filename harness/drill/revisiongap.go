package drill

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/revisiongap"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

const (
	// gapSeconds is the size of the revision gap in seconds of client traffic, up to maxGap revisions. It exceeds the two
	// minutes that the drill waits for an application, including its lease.
	gapSeconds = 150
	// maxGap and maxLag limit how far the drill advances the revision before and after the recovery. check.Linearizable accepts
	// only a limited number of consecutive revisions from other clients, and both are below that limit.
	maxGap = 40_000
	maxLag = 60_000
	// advanceTimeout bounds the writes. A slow cluster gets a smaller gap.
	advanceTimeout = time.Minute
	// unseenRevisions is a margin for revisions that applications may have seen after the traffic's last write.
	unseenRevisions = 500
)

// needsRevisionGap reports whether a restore could move the revision backwards while an application depends on it. Sweeps are
// excluded, because the time to write the gap would count against the backup policy. So are scenarios with a small storage
// quota.
func (d *drill) needsRevisionGap() bool {
	// While a quorum accepts writes, a restore loses some. That fails a drill that must keep them, also without the gap.
	restoreMayPass := mayRestoreBackup(d.scenario.Promises) || hasCheck(d.scenario.Premises, check.QuorumWasLost{})
	mayRestore := d.plan.kind.manual && d.site.Backups.Job.Every > 0 && restoreMayPass
	hasRoom := d.scenario.Given.Room == 0
	hasApplications := len(d.applications) > 0
	isSweep := d.opts.RestoreOnly || d.runsCheck(check.LossWithinPolicy{})
	return mayRestore && hasRoom && hasApplications && !isSweep
}

// openRevisionGap advances the revision between the last backup and the fault, so that a restore moves it backwards by
// more than the traffic can quickly make up.
func (d *drill) openRevisionGap(ctx context.Context) error {
	if !d.needsRevisionGap() {
		return nil
	}
	size := min(int64(d.plan.traffic.Rate+probeRate)*gapSeconds, maxGap)
	gap := harness.RevisionGap{From: d.revisions.Highest()}
	gap.To = max(gap.From, d.advanceRevision(ctx, gap.From+size))

	d.revisions.Open(gap, d.recorder.Now())
	d.recorder.SetRevisionGap(&gap)
	d.recorder.Say(harness.DrillEvent, "", "wrote %d revisions after the last backup, as if that backup were hours old", gap.To-gap.From)
	return ctx.Err()
}

// advanceRevision writes until the cluster reaches target, and returns the revision reached. A failure is only a warning,
// because the checks allow for a gap that is small enough for the traffic to close.
func (d *drill) advanceRevision(ctx context.Context, target int64) int64 {
	bounded, cancel := context.WithTimeout(ctx, advanceTimeout)
	defer cancel()
	reached, err := revisiongap.Advance(bounded, d.site.Hosts, target)
	if err != nil && ctx.Err() == nil {
		d.recorder.Say(harness.WarningEvent, "", "the revision could not be advanced to %d: %v", target, err)
	}
	return reached
}

// recordRevisionGap records whether the traffic has closed the gap. If it is still open and applications are down, the drill
// closes it and checks them again. That shows whether the revision is the cause.
func (d *drill) recordRevisionGap(ctx context.Context) error {
	d.recorder.SetRevisionGap(d.revisions.Gap())

	var down []*declaredApplication
	for _, app := range d.applications {
		if declared, ok := app.(*declaredApplication); ok && declared.recovered == harness.ApplicationDown {
			down = append(down, declared)
		}
	}
	if lag := d.revisions.Lag(); len(down) == 0 || lag == 0 || lag > maxLag {
		return nil
	}

	for _, app := range down {
		app.endProbe() // advancing the revision must not end its recorded outage
	}
	target := d.revisions.Highest() + unseenRevisions
	d.recorder.Say(harness.DrillEvent, "", "the revision went backwards: advancing it to %d, to see whether the applications wait for it", target)
	if d.advanceRevision(ctx, target) >= target {
		crew.Each(down, func(_ int, app *declaredApplication) { app.recordAfterRevisionGap(ctx) })
	}
	return nil
}
