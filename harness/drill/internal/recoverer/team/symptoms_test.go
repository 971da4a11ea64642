package team

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestSymptomsOfAClusterThatAcceptsWrites(t *testing.T) {
	g := NewWithT(t)
	views := []harness.MemberView{{Host: "m1", Serves: true}, {Host: "m2"}}
	g.Expect(memberSymptom([]string{"m1"}, views)).To(BeEmpty())
	g.Expect(memberSymptom([]string{"m1", "m2", "m3"}, views)).To(Equal("etcd's health check fails on m2 and m3"))
	g.Expect(alarmSymptom([]harness.MemberView{{Alarms: []string{"CORRUPT of 1f"}}})).To(Equal("etcd has raised the alarm CORRUPT"))

	g.Expect(dataSymptom([]harness.MemberHash{{Hash: 1}, {Hash: 1}, {Hash: 2}})).To(ContainSubstring("different data"))
	g.Expect(dataSymptom([]harness.MemberHash{{Hash: 1}, {Hash: 2, CompactRevision: 9}, {Error: "timeout"}})).To(BeEmpty())

	g.Expect(latencySymptom([]gameday.Second{{P50: time.Second}})).To(Equal("writes take longer than 250 ms"))
	g.Expect(latencySymptom([]gameday.Second{{P50: time.Second}, {P50: time.Millisecond}})).To(BeEmpty())
}

func TestOnlyALastingSymptomRaisesAnAlert(t *testing.T) {
	g := NewWithT(t)
	var m monitor
	g.Expect(m.confirm("down", 10*time.Second)).To(BeEmpty())
	g.Expect(m.confirm("", 11*time.Second)).To(BeEmpty())
	g.Expect(m.confirm("down", 12*time.Second)).To(BeEmpty())
	g.Expect(m.confirm("down", 14*time.Second)).To(Equal("down"))
}

func TestEveryDisasterHasThreeHints(t *testing.T) {
	g := NewWithT(t)
	for _, disaster := range scenarios.Disasters() {
		hints := preparedHints(disaster)
		g.Expect(hints).To(And(HaveLen(3), HaveEach(MatchRegexp(`^\w[^{]+$`))), disaster.Name)
		g.Expect(hints[0]).NotTo(MatchRegexp(`\bm\d`), "the first hint of %s names no host", disaster.Name)
	}
}

func TestHintsLeadToTheTeamsRunbook(t *testing.T) {
	const page, command = "/opt/runbook/README.md", "/opt/runbook/restore.sh latest.db"
	g := NewWithT(t)
	for _, disaster := range scenarios.Disasters() {
		hints := leadingToRunbook(preparedHints(disaster), []string{page}, command)
		g.Expect(hints).To(HaveExactElements(ContainSubstring(page), Not(ContainSubstring("restore.sh")), HaveSuffix(command)), disaster.Name)
		g.Expect(leadingToRunbook(preparedHints(disaster), nil, command)).NotTo(ContainElement(ContainSubstring("outage page")))
	}
}

func TestACheckpointLastsUntilTheClusterChanges(t *testing.T) {
	var c checkpoints
	site := []harness.SiteHost{{Host: "m1"}}
	c.add(harness.Checkpoint{From: 1, To: 1, Site: site}, []harness.MemberView{{Host: "m1", Revision: 5}})
	c.add(harness.Checkpoint{From: 2, To: 2}, []harness.MemberView{{Host: "m1", Revision: 6}})
	c.add(harness.Checkpoint{From: 3, To: 3}, []harness.MemberView{{Host: "m1", Error: "refused"}})
	NewWithT(t).Expect(c.list).To(Equal([]harness.Checkpoint{
		{From: 1, To: 2, Site: site, Members: []harness.MemberView{{Host: "m1"}}},
		{From: 3, To: 3, Site: site},
	}))
}

func TestASymptomFollowsAnEarlyNotice(t *testing.T) {
	g := NewWithT(t)
	r := newRules()
	r.set(time.Second)
	r.markFaultInjected()
	g.Expect(r.Notice("ann")).To(Succeed())
	g.Expect(r.wall().Symptom).To(Equal(reportedByTeam))

	r.Serves(time.Second, false)
	r.set(time.Minute)
	r.watchService()
	g.Expect(r.wall()).To(And(HaveField("Symptom", "etcd acknowledges no writes"), HaveField("Alarm", time.Second)))
}
