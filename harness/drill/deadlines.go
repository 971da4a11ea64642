package drill

import (
	"context"
	"time"
)

// The drill's own deadlines. None decides a verdict: if one passes, the error names the wait, or the checks see less. They
// grow with the members' settings and the preloaded data: see site.Site.Limit. The recovery's is in recoverykind.go.
const (
	archiveDeadline = 30 * time.Second // the store of backups opened, the bundle of certificates kept
	hostsDeadline   = 5 * time.Minute  // hosts up; a Kubernetes cluster may make their disks and pull their image first
	bootDeadline    = 60 * time.Second // etcd serving for the first time
	preloadDeadline = 10 * time.Minute // writing, spreading and restoring a preloaded dataset
	steadyTimeout   = 30 * time.Second // every writer acknowledged, backups taken; see steadyDeadline
	strikeDeadline  = 60 * time.Second // all faults in effect
	detectDeadline  = 20 * time.Second // the disaster is seen by a fresh client
	paceDeadline    = 10 * time.Second // the hosts asked for the settings of their etcd
	settleDeadline  = 45 * time.Second // calm and redundant after the procedure
	collectDeadline = 10 * time.Minute // dump, hashes, views; large datasets take minutes
	trialDeadline   = 2 * time.Minute  // each; longer than the timeouts in a trial together
	journalDeadline = 10 * time.Second // the hosts' journals read for an error
	closeDeadline   = 60 * time.Second // tear down, also after Ctrl-C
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

// steadyAcks is how many acknowledgements each writer needs before the strike.
// check.WritesWereAcknowledged asks for ten; twice that includes every kind of write.
const steadyAcks = 20

// steadyDeadline returns the time limit for reaching the steady state: each writer has steadyAcks acknowledgements at the
// configured rate, and the backups are taken. Each backup is read from the member, and read again for verification.
func (d *drill) steadyDeadline() time.Duration {
	return steadyTimeout + 2*d.timeForWrites(steadyAcks) + d.site.Backups.UntilStrike(steadyTimeout)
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

// writtenUntilStrike returns a generous estimate of the database's growth before the strike, in bytes.
func (d *drill) writtenUntilStrike() int64 {
	const key, overhead = 100, 3 // bytes per write in addition to the value, and database bytes per written byte
	until := 10 * time.Second
	if g := d.opts.GameDay; g != nil {
		_, longest := g.quiet()
		until += longest
	}
	return int64(until.Seconds()) * int64(d.plan.traffic.Rate+probeRate) * int64(d.plan.traffic.ValueSize+key) * overhead
}
