package scenarios_test

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// smaller are the scenarios that restore a backup, and that say what they are for
// another number of members, a single one included.
func smaller() (all []harness.Scenario) {
	for _, s := range scenarios.All() {
		if scenarios.Restores(s) && s.Sized != nil && drill.Validate(s, drill.Options{Members: 1}) == nil {
			all = append(all, s)
		}
	}
	return all
}

// oneMemberCases lose the only member, and restore it from a backup.
func oneMemberCases() (cases []drillCase) {
	for _, s := range smaller() {
		cases = append(cases, holds("one-member", s.WithMembers(1), onProcesses))
	}
	return cases
}

// That one can be lost is promised of no cluster that has no majority without it. What
// is born as small as that may grow, and says so itself.
func TestSmallClustersDoNotPromiseToSurviveALoss(t *testing.T) {
	possible := 0
	for _, s := range scenarios.All() {
		for _, members := range []int{1, 2} {
			if members == s.Given.Members || drill.Validate(s, drill.Options{Members: members}) != nil {
				continue
			}
			possible++
			if slices.ContainsFunc(s.WithMembers(members).Promises, func(c harness.Check) bool { return c.Name() == check.SurvivesOneMemberLoss{}.Name() }) {
				t.Errorf("%s with %d members promises that one can be lost", s.Name, members)
			}
		}
	}
	if possible < len(smaller())*2 {
		t.Errorf("%d scenarios of one or two members were looked at", possible)
	}
}

// Nothing is promised that so few members cannot keep, and what is struck leaves the
// procedure something to do.
func TestScenariosFitTheirMembers(t *testing.T) {
	names := map[string]bool{}
	for _, s := range smaller() {
		names[s.Name] = true
		for _, members := range []int{1, 2, 3, 5} {
			of := s.WithMembers(members)
			if err := drill.Validate(s, drill.Options{Members: members}); err != nil || !scenarios.Restores(of) {
				t.Errorf("%s with %d members: restores %v, %v", s.Name, members, scenarios.Restores(of), err)
			}
			survives := slices.ContainsFunc(of.Promises, func(c harness.Check) bool { return c.Name() == check.SurvivesOneMemberLoss{}.Name() })
			if survives != (members > 2) {
				t.Errorf("%s with %d members promises that one can be lost: %v", s.Name, members, survives)
			}
		}
		if of := s.WithMembers(s.Given.Members); of.Summary != s.Summary || len(of.Promises) != len(s.Promises) {
			t.Errorf("%s is changed for its own number of members", s.Name)
		}
	}
	for _, name := range []string{"etcd-snapshot-restore", "etcd-snapshot-restore-no-bump", "etcd-snapshot-restore-controllers-stopped", "etcd-snapshot-restore-auth", "talos-recover-snapshot", "dcos-4-quorum-loss", "rke-restore-new-nodes", "rke-restore-cleaned-nodes"} {
		if !names[name] {
			t.Errorf("%s does not say what it is for one member", name)
		}
	}
}

// A restore that lost nothing keeps these promises whatever it does: where they are made
// something was written after the backup, of however many members.
func TestChecksThatNeedLostWritesGetAnOldBackup(t *testing.T) {
	hang := []string{check.RevisionsUnique{}.Name(), check.WatcherInformed{}.Name(), check.CachesFresh{}.Name()}
	var found []string
	for _, s := range scenarios.All() {
		for _, members := range []int{s.Given.Members, 1} {
			of := s.WithMembers(members)
			if !scenarios.Restores(of) || !slices.ContainsFunc(of.Promises, func(c harness.Check) bool { return slices.Contains(hang, c.Name()) }) {
				continue
			}
			if found = append(found, s.Name); of.Backups.Age < 300*time.Millisecond {
				t.Errorf("%s with %d members: the backup is %v old when disaster strikes", s.Name, members, of.Backups.Age)
			}
		}
	}
	if found = slices.Compact(found); len(found) != 6 {
		t.Errorf("it is promised by %q", found)
	}
}

// A forced member cannot be told from the restore of a backup that has every write.
func TestNoBackupIsUnderWayWhenAddressesChange(t *testing.T) {
	for _, name := range []string{"etcd-new-addresses", "addresses-changed"} {
		if named(name).Backups.Age == 0 {
			t.Errorf("%s leaves the age of its backup to the seed", name)
		}
	}
}

// A backup job alone makes no scenario one that restores.
func TestScenariosThatRestoreAreRecognised(t *testing.T) {
	others := []string{"talos-init-node", "talos-quorum-restorable", "kubeadm-certificates-expired", "etcd-new-addresses", "openshift-manual-restore"}
	for _, s := range scenarios.All() {
		want := !slices.Contains(others, s.Name) && s.Backups.Every > 0
		if got := scenarios.Restores(s); got != want {
			t.Errorf("%s restores a backup: %v", s.Name, got)
		}
	}
}
