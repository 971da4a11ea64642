package team

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
)

// What a member tells is shown by names, as far as there are any.
func TestMembersAreShownByName(t *testing.T) {
	host := gameday.Inside{Name: "m1", Answers: true, Members: []string{}, Power: "on", Alarms: []string{}}
	view := harness.MemberView{
		Host: "m1", Leader: 2, Revision: 17, Alarms: []string{"NOSPACE of 2"},
		Members: []harness.Member{{ID: 2, Name: "m2"}, {ID: 1, Name: "m1"}, {ID: 0xabc}, {ID: 4, Name: "m4", Learner: true}},
	}
	want := host
	want.EtcdAnswers, want.Leader, want.Revision, want.Alarms = true, "m2", 17, []string{"NOSPACE of 2"}
	want.Members = []string{"abc (never started)", "m1", "m2", "m4 (learner)"}
	if diff := cmp.Diff(want, seen(host, view)); diff != "" {
		t.Error(diff)
	}
	view.Leader = 0xdead // which it does not list
	if got := seen(host, view); got.Leader != "dead" {
		t.Errorf("%+v", got)
	}
	view.Leader = 0
	if got := seen(host, view); got.Leader != "" {
		t.Errorf("%+v", got)
	}
	want = host
	want.Error = "it does not answer"
	if diff := cmp.Diff(want, seen(host, harness.MemberView{Host: "m1", Error: "it does not answer", Revision: 4})); diff != "" {
		t.Error(diff)
	}
}

// Empty disks make another history only where they are enough for a cluster.
func TestWipedQuorumIsANewHistory(t *testing.T) {
	wiped := func(by string, hosts ...string) harness.FaultRecord {
		return harness.FaultRecord{By: by, Hosts: hosts, LogRemoved: site.RemovesLog(fault.WipeData{})}
	}
	for name, c := range map[string]struct {
		hosts  []string
		before []harness.FaultRecord
		want   bool
	}{
		"of a lone one":             {hosts: []string{"m1"}, want: true},
		"of three":                  {hosts: []string{"m1", "m2", "m3"}},
		"the same once more":        {hosts: []string{"m1", "m2", "m3"}, before: []harness.FaultRecord{wiped(facilitator, "m1")}},
		"a second of three":         {hosts: []string{"m1", "m2", "m3"}, before: []harness.FaultRecord{wiped("", "m3")}, want: true},
		"beside one that is ruined": {hosts: []string{"m1", "m2", "m3"}, before: []harness.FaultRecord{{Hosts: []string{"m2"}, LogRemoved: site.RemovesLog(fault.RuinData{})}}},
	} {
		recorder := &record.Recorder{}
		recorder.Begin(harness.Evidence{Faults: c.before})
		g := &GameDay{recorder: recorder, site: &site.Site{Cluster: &site.Cluster{Initial: c.hosts}}}
		if got := g.blankQuorum("m1"); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// Orders are refused before the scenario's own strike was looked at, and once it is over.
func TestFaultsAreRefusedOutsideTheRecovery(t *testing.T) {
	r := newRules()
	g := &GameDay{state: r.state}
	order := gameday.Order{Kind: "power-off", Host: "m1"}
	refuses(t, "before the strike", g.Inject(t.Context(), order), "own fault must be injected and observed first")
	r.markFaultInjected()
	refuses(t, "before it was looked at", g.Inject(t.Context(), order), "own fault must be injected and observed first")
	r.begins()
	r.set(time.Minute)
	r.finish("enough")
	refuses(t, "afterwards", g.Inject(t.Context(), order), "enough")
}
