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
	if diff := cmp.Diff([]string{
		"m1, m4 and m5 are the only members, and all are voting members.",
		"The cluster has a new ID.",
		"Only acknowledged writes that m1 never received may be lost.",
		"Every member serves requests and no member reports an alarm.",
		"No backup is removed or changed.",
		"If there is nothing to recover, or nothing may be touched, leave the cluster as it is, and say so.",
	}, all); diff != "" {
		t.Error(diff)
	}
	// The team has to find out which host was lost.
	if all := strings.Join(Recovered([]harness.Check{MemberReplaced{Host: "m2"}}, born), "\n"); strings.Contains(all, "m2") {
		t.Errorf("it names the lost host: %s", all)
	}
}
