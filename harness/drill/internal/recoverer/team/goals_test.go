package team

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func TestNoGoalIsMetWithoutAnObservation(t *testing.T) {
	goals := judgeGoals(check.All(), harness.Evidence{})
	NewWithT(t).Expect(goals).To(And(HaveLen(len(interimGoals)), HaveEach(HaveField("Status()", "unknown"))))
}

func TestGoalsAreJudgedWithoutTheLedger(t *testing.T) {
	promises := []harness.Check{check.NothingLost{}, check.DatasetIntact{}, check.DeletionUndone{}}
	for keys, want := range map[harness.AppState]string{{Intact: 20}: "met", {Intact: 19}: "not met", {Intact: 20, Wrong: "/extra"}: "not met"} {
		ev := harness.Evidence{Witnesses: 1, Deletion: &harness.Deletion{Keys: 20}, DatasetAfter: &harness.Dataset{App: keys}}
		NewWithT(t).Expect(judgeGoals(promises, ev)).To(HaveExactElements(HaveField("Status()", "met"), HaveField("Status()", want)))
	}
}

func TestCheckingTheGoalsDoesNotRevealTheStrike(t *testing.T) {
	game := &GameDay{state: newRules().state}
	_, before := game.checkGoals(t.Context())
	refuses(t, "a check before the strike", before, "no alarm")
	game.state.markFaultInjected()
	NewWithT(t).Expect(game.checkGoals(t.Context())).Error().To(MatchError(before.Error()))
}
