package check

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// perhapsBecause returns an inconclusive result for a failure that the load on this machine may have caused.
func perhapsBecause(d delay.Delay, failure string) harness.Result {
	return notSeen("%s, perhaps because %s", failure, d)
}

// delayOfCluster returns the delay that this machine's load caused between two times. It includes one election timeout before
// from, because a stall can cause an election that much later.
func delayOfCluster(ev *harness.Evidence, from, to time.Duration) delay.Delay {
	return delay.Between(ev.Machine, from-ev.ElectionTimeout, to)
}

// delayInTrial returns the delay during a post-recovery test.
func delayInTrial(ev *harness.Evidence, t harness.TrialRecord) delay.Delay {
	return delayOfCluster(ev, t.Begun, t.Begun+t.Took)
}

// maxApplicationStall is the longest stall of this machine that an application's leader is expected to survive without losing
// its lease.
const maxApplicationStall = 2 * time.Second

// delayOfApplication returns the delay in the last minute of a wait for an application, and whether it can explain that the
// application was down at the end.
func delayOfApplication(ev *harness.Evidence, from, until time.Duration) (d delay.Delay, explains bool) {
	d = delay.Between(ev.Machine, max(from, until-time.Minute, 0), until)
	return d, d.Stalled && d.WorstTimer > maxApplicationStall
}
