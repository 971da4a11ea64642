package check

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestRecovered(t *testing.T) {
	born := []string{"m1", "m2", "m3"}
	all := Recovered([]harness.Check{
		ProcedureCompleted{}, CutAtSurvivor{Host: "m1"}, MembersAre{Who: harness.Hosts("m1", "m4", "m5")}, ClusterID{}, EveryMemberServes{}, NoAlarms{}, BackupsKept{},
	}, born)
	if diff := cmp.Diff(append([]string{
		"m1, m4 and m5 are the only members, and all are voting members.",
		"The cluster has a new ID.",
		"Every member serves requests and no member reports an alarm.",
		"No backup is removed or changed.",
	}, commonGoals...), all); diff != "" {
		t.Error(diff)
	}
	// The team has to find out which host was lost.
	if all := strings.Join(Recovered([]harness.Check{MemberReplaced{Host: "m2"}}, born), "\n"); strings.Contains(all, "m2") {
		t.Errorf("it names the lost host: %s", all)
	}
}
