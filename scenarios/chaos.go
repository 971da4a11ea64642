package scenarios

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Chaos returns the scenario that runs a schedule. Operations may be delayed or fail, but no write may be lost, and the cluster
// must be fully recovered at the end.
func Chaos(schedule harness.Schedule) harness.Scenario {
	// Shrinking preserves the first failed check, so the most general checks come first.
	first := []harness.Check{check.SchedulePlayed{}, check.Linearizable{}, check.EveryMemberServes{}}
	s := harness.Scenario{
		Name:     "chaos",
		Summary:  fmt.Sprintf("%s on %s", words.Count(len(schedule.Events), "event"), words.Count(schedule.Members, "member")),
		Given:    harness.ClusterSpec{Members: schedule.Members},
		Under:    harness.KubernetesTraffic,
		Schedule: &schedule,
		Premises: []harness.Check{check.WritesWereAcknowledged{}},
		Promises: without(append(first, without(nothingLost(), first...)...), check.ProcedureCompleted{}),
	}
	adjustForSmallCluster(&s, schedule.Members)
	if schedule.Members == 1 {
		s.Promises = alone(s.Promises)
	}
	return s
}
