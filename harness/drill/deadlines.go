package drill

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
)

// Time limits for the stages of a drill. They never decide a verdict: a timeout causes either an error that names the wait, or
// incomplete evidence. site.Site.Limit extends them for slow etcd settings and large datasets. The recovery's time limit is in
// recoverykind.go.
const (
	archiveDeadline = 30 * time.Second // opening the backup store, and storing the certificate bundle
	hostsDeadline   = 5 * time.Minute  // starting the hosts; on Kubernetes, this includes volumes and image pulls
	bootDeadline    = 60 * time.Second // starting etcd until it serves requests
	preloadDeadline = 10 * time.Minute // writing, distributing and restoring a preloaded dataset
	steadyTimeout   = 30 * time.Second // waiting for the first writes and backups; see steadyDeadline
	strikeDeadline  = 60 * time.Second // injecting all faults
	detectDeadline  = 20 * time.Second // detecting the disaster with a new client
	paceDeadline    = 10 * time.Second // reading the members' timing settings
	settleDeadline  = 45 * time.Second // waiting for stable service and redundancy after the recovery
	collectDeadline = 10 * time.Minute // reading keys, hashes and member status; large datasets take minutes
	trialDeadline   = 2 * time.Minute  // one post-recovery test; exceeds the sum of the test's own timeouts
	journalDeadline = 10 * time.Second // reading the hosts' journals for an error message
	closeDeadline   = 60 * time.Second // teardown, also after Ctrl-C
)

const (
	// calm is how long service must run without a gap to count as restored.
	calm = 2 * time.Second
	// redundancyTimeout is how long the last member may take to catch up after the procedure.
	redundancyTimeout = 20 * time.Second
	// failedTimeout is how long service may take to return after a procedure that did not complete. It is short, because an
	// operator who has given up does not wait.
	failedTimeout = 10 * time.Second
	// refusedTimeout is how long the drill waits for service after a procedure that refused, and so changed nothing.
	refusedTimeout = 5 * time.Second
)

// steadyAcks is how many acknowledged writes each writer needs before the fault. check.WritesWereAcknowledged requires ten, and
// twenty cover every kind of write.
const steadyAcks = 20

// steadyDeadline returns the time limit for reaching the steady state: each writer has steadyAcks acknowledgements at the
// configured rate, and the backups are taken. Each backup is read from the member, and read again for verification.
func (d *drill) steadyDeadline() time.Duration {
	return steadyTimeout + 2*d.timeForWrites(steadyAcks) + d.site.Backups.UntilStrike(steadyTimeout) + d.timeForCopies()
}

// timeForCopies returns the additional time for a stage in which each host writes or reads the database twice. The hosts share
// one disk.
func (d *drill) timeForCopies() time.Duration {
	return time.Duration(2*len(d.plan.hosts)) * dbsize.Slack(d.recorder.DatabaseBytes)
}

// timeForRestore returns how much longer than usual a recovery may take because of the database's size. A limit that the user
// has set stays, and so does the length of a game day.
func (d *drill) timeForRestore() time.Duration {
	if d.opts.Within > 0 || d.plan.kind.gameDay || len(d.plan.steps) == 0 {
		return 0
	}
	return 2 * d.timeForCopies()
}

// readPace adapts the later timeouts to the settings that the recovery left.
func (d *drill) readPace(ctx context.Context) error {
	d.site.ReadPace(ctx)
	return nil
}

// timeForWrites returns how long it takes until every writer has sent this many writes.
func (d *drill) timeForWrites(each int) time.Duration {
	traffic := d.plan.traffic
	return time.Duration(traffic.Writers*each) * time.Second / time.Duration(traffic.Rate)
}

// probeRate is about how many writes per second the probes add to the traffic's rate.
const probeRate = 60

// writtenUntilStrike returns a generous estimate of the database's growth before the fault, in bytes.
func (d *drill) writtenUntilStrike() int64 {
	const key, overhead = 100, 3 // bytes per write in addition to the value, and database bytes per written byte
	until := 10 * time.Second
	if g := d.opts.GameDay; g != nil {
		_, longest := g.quiet()
		until += longest
	}
	return int64(until.Seconds()) * int64(d.plan.traffic.Rate+probeRate) * int64(d.plan.traffic.ValueSize+key) * overhead
}
