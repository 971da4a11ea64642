package team

import (
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestNewsAppearsOnceAndHidesTheStrike(t *testing.T) {
	g, r := NewWithT(t), newRules()
	n := &news{state: r.state, goal: func() []string { return []string{"No write is lost."} }}
	var told gameday.Wall
	latest := func() []string {
		before := told
		told = r.wall()
		return n.between(before, told)
	}
	r.markFaultInjected()
	r.Serves(time.Second, false)
	g.Expect(latest()).To(BeEmpty())

	r.set(time.Minute + time.Second)
	r.watchService()
	g.Expect(latest()).To(HaveExactElements("ALARM: etcd acknowledges no writes. The team has 59 min left. The goal:", "  No write is lost."))
	g.Expect(r.Hint("read the journal")).To(Succeed())
	g.Expect(r.Pause()).To(Succeed())
	g.Expect(latest()).To(HaveExactElements(HaveSuffix("read the journal"), ContainSubstring("paused")))
	g.Expect(r.Resume()).To(Succeed())
	g.Expect(latest()).To(HaveExactElements("The game day has resumed."))
	g.Expect(n.between(gameday.Wall{}, r.wall())).To(HaveLen(3), "a latecomer gets the alarm, the goal and the hint")
}

func TestNoticeGetsTheSameAnswerBeforeTheStrike(t *testing.T) {
	g, r := NewWithT(t), newRules()
	answer := func() string {
		var out strings.Builder
		g.Expect(calls{state: r.state, seat: atDesk{}}.Do(t.Context(), bastion.Call{By: "ann", Verb: bastion.Notice}, harness.Streams{Out: &out})).To(BeZero())
		return out.String()
	}
	early := answer()
	r.markFaultInjected()
	g.Expect(answer()).To(And(HavePrefix("Recorded: ann"), Equal(early)))
}

func TestVerdictNamesTheViolatedPromisesAndTheMembersThatAreDown(t *testing.T) {
	report := reports.Report{Verdict: harness.Violated, Findings: []harness.Finding{
		{Check: "no-alarms", Kind: harness.Promise, Verdict: harness.Held},
		{Check: "replicas-agree", Kind: harness.Promise, Verdict: harness.Inconclusive},
		{Check: "revision-rolled-back", Kind: harness.Hazard, Verdict: harness.Violated},
		{Check: "nothing-lost", Kind: harness.Promise, Verdict: harness.Violated, Detail: "7 writes are gone"},
	}}
	report.Facts = &reports.Facts{Down: []reports.Down{{Host: "m2", Program: "etcd", LastWords: "invalid database"}}}
	NewWithT(t).Expect(verdictText(harness.Scenario{Name: "fire", Summary: "a host burns"}, &report, "/a.html")).
		To(Equal("FAILED  fire: a host burns\n  nothing-lost: 7 writes are gone\n  down: etcd on m2: invalid database\n  after-action report: /a.html\n"))
}
