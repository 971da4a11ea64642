package drill

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestOmissionsAreGroupedByReason(t *testing.T) {
	leftOut := []reports.LeftOutCheck{
		{Name: "a", Reason: "small"}, {Name: "b", Reason: "plain"}, {Name: "c", Reason: "small"},
		{Name: "a", Reason: "stopped"}, {Name: "added-again", Reason: "stopped"},
	}
	want := []string{"no check of a and c (small)", "no check of b (plain)"}
	if got := describeOmissions(leftOut, []harness.StoredCheck{{Name: "added-again"}}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnOutcomeThatMayPassNamesTheChecksThatItRemoves(t *testing.T) {
	s := harness.Scenario{
		Promises: []harness.Check{check.SurvivesOneMemberLoss{}, check.ApplicationsSurviveReboot{}},
		Hazards:  []harness.Check{check.BackupsContinue{}},
	}
	for o, want := range map[outcome]int{stoppedItself: 0, repairRefused: 2, noMemberToSpare: 1, backupJobNotRun: 1, startedByHand: 1, backupJobFailed: 0} {
		if got := checksAfter(&s, o).leftOut; len(got) != want {
			t.Errorf("outcome %d: got %v, want %d checks", o, got, want)
		}
	}
}

func TestACheckThatCannotApplyIsNoAssumption(t *testing.T) {
	s := disaster(t, "data-lost").Changed(func(s *harness.Scenario) { s.Recover = emptyRunbook(t) })
	p, err := newDraftPlan(s, Options{Cluster: "systemd", Members: 1, RestoreOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	got := describeOmissions(p.checks.omitted(), nil)
	if len(got) != 1 || !strings.HasSuffix(got[0], "(the drill measures only the restore)") {
		t.Errorf("got %q, want nothing about TLS or the number of members", got)
	}
}
