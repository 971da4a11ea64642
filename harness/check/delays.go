package check

import (
	"slices"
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

// delayOfPending returns the delay during a post-recovery test, after its power cycles. It also reports whether that can explain
// a wait without any response: no etcd had failed, and the machine lost half of the time that was allowed.
func delayOfPending(ev *harness.Evidence, t harness.TrialRecord) (d delay.Delay, explains bool) {
	from := t.Begun
	for _, r := range t.Restarts {
		from += r.Took
	}
	d = delayOfCluster(ev, from, t.Begun+t.Took)
	return d, t.PendingFor > 0 && d.Lost+d.Slowed >= t.PendingFor/2 && couldHaveServed(ev, t)
}

// couldHaveServed reports whether the cluster had what it needs to serve in a post-recovery test: no alarm, a majority of voters
// that served before it, and an endpoint that clients know.
func couldHaveServed(ev *harness.Evidence, t harness.TrialRecord) bool {
	isOn := func(host string) bool { return t.Spec != killOneMember || !slices.Contains(t.Struck, host) }
	hasAlarm := func(v harness.MemberView) bool { return len(v.Alarms) > 0 }
	if slices.ContainsFunc(t.Told, hasAlarm) || (len(t.Through) > 0 && !slices.ContainsFunc(t.Through, isOn)) {
		return false
	}

	listed, available := 0, 0
	for _, v := range ev.After {
		voters := slices.DeleteFunc(slices.Clone(v.Members), func(m harness.Member) bool { return m.Learner })
		listed = max(listed, len(voters))
		if v.Serves && isOn(v.Host) && slices.ContainsFunc(voters, func(m harness.Member) bool { return m.ID == v.MemberID }) {
			available++
		}
	}
	return available > listed/2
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
