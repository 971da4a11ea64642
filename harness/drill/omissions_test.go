package drill

import (
	"slices"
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
	for o, want := range map[outcome]int{stoppedItself: 3, repairRefused: 2, noMemberToSpare: 1, backupJobNotRun: 1, startedByHand: 1, backupJobFailed: 0} {
		if got := checksAfter(&s, o).leftOut; len(got) != want {
			t.Errorf("outcome %d: got %v, want %d checks", o, got, want)
		}
	}
}

func TestTheOmissionsOfAStopAreCounted(t *testing.T) {
	var leftOut []reports.LeftOutCheck
	for _, name := range "abcdefg" {
		leftOut = append(leftOut, reports.LeftOutCheck{Name: string(name), Reason: omissionReasons[stoppedItself]})
	}
	want := []string{"no check of a recovered cluster (the recovery stopped, which omits 7 checks)"}
	if got := describeOmissions(leftOut, nil); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
