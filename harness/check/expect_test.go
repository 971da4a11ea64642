package check_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// expected is what an expectation can say in a word.
type expected struct{ ClusterID, Loss string }

func TestAnExpectedOpenPortIsNotTried(t *testing.T) {
	for setting, promises := range map[string]int{"client-cert-auth=false": 1, "listen-client-urls=http://m1:1": 1, "listen-client-urls": 2, "trusted-ca-file": 2, "auth-token-ttl": 2} {
		got, err := check.Expectation{Settings: []string{setting}}.Of([]harness.Check{check.AsSafeAsBefore{}, check.CredentialsRequired{}})
		if err != nil || len(got) != promises || !reflect.DeepEqual(got[0], check.AsSafeAsBefore{Expected: []string{setting}}) {
			t.Errorf("%s: got %v, %v, want %d promises, the first with this setting", setting, got, err, promises)
		}
	}
}

func TestExpectation(t *testing.T) {
	scenario := []harness.Check{check.ProcedureCompleted{}, check.CutAtSurvivor{Host: "m1"}, check.MembersAre{Who: harness.Everyone}, check.ClusterID{Kept: true}}
	for _, c := range []struct {
		of   check.Expectation
		want []harness.Check
	}{
		{check.Expectation{}, scenario},
		{check.Expectation{Members: []string{"m1", "m4"}},
			[]harness.Check{check.ProcedureCompleted{}, check.CutAtSurvivor{Host: "m1"}, check.MembersAre{Who: harness.Hosts("m1", "m4")}, check.ClusterID{Kept: true}}},
		{check.Expectation{ClusterID: "new", Loss: "snapshot"},
			[]harness.Check{check.ProcedureCompleted{}, check.CutAtSnapshot{}, check.MembersAre{Who: harness.Everyone}, check.ClusterID{}}},
		{check.Expectation{Loss: "survivor=m2"},
			[]harness.Check{check.ProcedureCompleted{}, check.CutAtSurvivor{Host: "m2"}, check.MembersAre{Who: harness.Everyone}, check.ClusterID{Kept: true}}},
	} {
		got, err := c.of.Of(scenario)
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%+v: got %v, %v, want %v", c.of, got, err, c.want)
		}
	}
	// Who was lost is gone, whoever is expected; its name is a new one's if it is expected.
	replaced := []harness.Check{check.NothingLost{}, check.MembersAre{Who: harness.Everyone}, check.MemberReplaced{Host: "m3"}}
	for members, want := range map[string]check.MemberReplaced{
		"m1 m2 m3": {Host: "m3"},
		"m1 m2 m4": {Host: "m3", Elsewhere: true},
	} {
		names := strings.Fields(members)
		got, err := check.Expectation{Members: names}.Of(replaced)
		if err != nil || !reflect.DeepEqual(got, []harness.Check{check.NothingLost{}, check.MembersAre{Who: harness.Hosts(names...)}, want}) {
			t.Errorf("%s: got %v, %v, want NothingLost, these members and %+v", members, got, err, want)
		}
	}
	if replaced[2] != (check.MemberReplaced{Host: "m3"}) {
		t.Errorf("got %v, want the scenario's own promises unchanged", replaced)
	}
	// What the scenario does not promise is promised then.
	got, err := check.Expectation{Loss: "none", ClusterID: "kept", Members: []string{"m1"}}.Of(nil)
	if err != nil || len(got) != 3 {
		t.Errorf("without promises of the scenario: got %v, %v, want 3 promises", got, err)
	}
	if scenario[1] != (check.CutAtSurvivor{Host: "m1"}) {
		t.Errorf("got %v, want the scenario's own promises unchanged", scenario)
	}
	for bad, says := range map[expected]string{
		{ClusterID: "old"}:     "kept or new",
		{Loss: "some"}:         "none, snapshot",
		{Loss: "survivor="}:    "survivor=HOST",
		{Loss: "survivor=m 1"}: "survivor=HOST",
	} {
		if _, err := (check.Expectation{ClusterID: bad.ClusterID, Loss: bad.Loss}).Of(scenario); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%+v: got %v, want an error with %q", bad, err, says)
		}
	}
	if _, err := (check.Expectation{Members: []string{"M 1"}}).Of(scenario); err == nil {
		t.Error("got no error, want one for an invalid host name")
	}
}
