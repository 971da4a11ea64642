package check

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// perhapsBecause returns the result for a failure that a delay of this machine can explain.
func perhapsBecause(d delay.Delay, failure string) harness.Result {
	return notSeen("%s, perhaps because %s", failure, d)
}

// delayOfCluster returns the delay between two moments, and in the election timeout before them, because an election follows
// its stall.
func delayOfCluster(ev *harness.Evidence, from, to time.Duration) delay.Delay {
	return delay.Between(ev.Machine, from-ev.ElectionTimeout, to)
}

// delayInTrial returns the delay during a trial.
func delayInTrial(ev *harness.Evidence, t harness.TrialRecord) delay.Delay {
	return delayOfCluster(ev, t.Begun, t.Begun+t.Took)
}

// maxApplicationStall is the longest stall of this machine that is not expected to cost an application's leader its lease.
const maxApplicationStall = 2 * time.Second

// delayOfApplication returns the delay in the last minute of a wait for an application, and whether it can explain that the
// application was down at the end.
func delayOfApplication(ev *harness.Evidence, from, until time.Duration) (d delay.Delay, explains bool) {
	d = delay.Between(ev.Machine, max(from, until-time.Minute, 0), until)
	return d, d.Stalled && d.WorstTimer > maxApplicationStall
}
