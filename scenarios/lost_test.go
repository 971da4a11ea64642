package scenarios_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// Whoever recovers by hand may bring old hosts back where the procedure itself does, and
// nowhere else.
func TestOldHostsReturnByTheBook(t *testing.T) {
	returning := 0
	for _, sc := range scenarios.All() {
		bringsBack := false
		if sc.Recover != nil {
			steps, err := sc.Recover.Steps(sc.Given.Hosts())
			if err != nil {
				t.Fatal(err)
			}
			bringsBack = slices.ContainsFunc(steps, func(s harness.Step) bool { return s.Do == harness.Action(harness.PowerOn{}) })
		}
		if sc.OldHostsReturn != bringsBack {
			t.Errorf("%s: old hosts return: %v, and its procedure brings hosts back: %v", sc.Name, sc.OldHostsReturn, bringsBack)
		}
		if bringsBack {
			returning++
		}
	}
	if returning == 0 {
		t.Error("no scenario brings old hosts back")
	}
}

// What a team is told of a recovered cluster says of every disaster who is a member, what
// the cluster ID is, and what may be lost; and of none what broke, or that nothing may be
// touched.
func TestRecoveryGoalIsStatedWithoutTheFault(t *testing.T) {
	for _, sc := range scenarios.All() {
		if sc.AtBirth {
			continue
		}
		all := check.Recovered(sc.Promises, sc.Given.Hosts())
		text := strings.Join(all, "\n")
		const id = "The cluster (keeps its|has a new) ID"
		for _, want := range []string{"member", id, "lost", "leave the cluster as it is"} {
			if !regexp.MustCompile(want).MatchString(text) {
				t.Errorf("%s: nothing says %q in\n%s", sc.Name, want, text)
			}
		}
		for _, broken := range []string{"power", " off", "ruin", "corrupt", "wipe", "snapshot", "quorum", "--", "certificate", "URL", "disk", "deleted"} {
			if strings.Contains(text, broken) {
				t.Errorf("%s: it tells what broke, or what to do (%q):\n%s", sc.Name, broken, text)
			}
		}
		t.Logf("%s:\n%s", sc.Name, text)
	}
}

func TestAllDisastersHaveTheSameGoals(t *testing.T) {
	for _, members := range []int{1, 3, 5} {
		goalsOf := func(sc harness.Scenario) string {
			sc = sc.WithMembers(members)
			return strings.Join(check.Recovered(sc.Promises, sc.Given.Hosts()), "\n")
		}
		want := goalsOf(scenarios.Disasters()[0])
		for _, sc := range scenarios.Disasters() {
			if got := goalsOf(sc); got != want {
				t.Errorf("%s with %d members: got the goals\n%s\nwant\n%s", sc.Name, members, got, want)
			}
		}
	}
}
