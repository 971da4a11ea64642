package team

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestNoGoalIsMetWithoutAnObservation(t *testing.T) {
	goals := judgeGoals(check.All(), harness.Evidence{})
	NewWithT(t).Expect(goals).To(And(HaveLen(len(interimGoals)), HaveEach(HaveField("Status()", "unknown"))))
}

func TestGoalsAreJudgedWithoutTheLedger(t *testing.T) {
	promises := []harness.Check{check.NothingLost{}, check.DatasetIntact{}, check.DeletionUndone{}}
	for keys, want := range map[harness.AppState]string{{Intact: 20}: "met", {Intact: 19}: "not met", {Intact: 20, Wrong: "/extra"}: "not met"} {
		ev := harness.Evidence{Witnesses: 1, Deletion: &harness.Deletion{Keys: 20}, DatasetAfter: &harness.Dataset{App: keys}}
		NewWithT(t).Expect(judgeGoals(promises, ev)).To(HaveExactElements(HaveField("Status()", want)))
	}
}

func TestCheckingTheGoalsDoesNotRevealTheStrike(t *testing.T) {
	game := &GameDay{state: newRules().state}
	_, before := game.checkGoals(t.Context())
	refuses(t, "a check before the strike", before, "no alarm")
	game.state.markFaultInjected()
	NewWithT(t).Expect(game.checkGoals(t.Context())).Error().To(MatchError(before.Error()))
}

func TestCheckingTheGoalsDoesNotRevealTheDisaster(t *testing.T) {
	want := judgeGoals(check.All(), harness.Evidence{})
	for _, s := range scenarios.Disasters() {
		s.Promises = append(s.Promises, check.FaultsHealed{}) // as on every game day
		NewWithT(t).Expect(judgeGoals(s.Promises, harness.Evidence{})).To(Equal(want), s.Name)
	}
}
