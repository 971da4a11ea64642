package drill

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// planExpecting plans quorum-lost with the survivor db-1, on the hosts db-1, db-2 and db-3.
func planExpecting(t *testing.T, e check.Expectation, replacement harness.Replacement) (plan, error) {
	s := quorumLostByRunbook(t).Changed(func(s *harness.Scenario) {
		var err error
		if s.Promises, err = e.Of(s.Promises); err != nil {
			t.Fatal(err)
		}
	})
	return newPlan(s, Options{Cluster: "../../fixtures/clusters/tls", Victims: []string{"all-but-db-1.corp.example"}, Replacement: replacement})
}

func TestExpectationsAcceptTheUsersHostNames(t *testing.T) {
	g := NewWithT(t)
	p, err := planExpecting(t, check.Expectation{Members: []string{"db-1", "db-3-new.corp.example"}, Loss: "survivor=db-1"}, harness.ReplacementNew)
	g.Expect(err).NotTo(HaveOccurred())

	survivor := p.layout.HostNamed("db-1")
	members := harness.Hosts(survivor, p.layout.HostNamed("db-3-new"))
	g.Expect(p.scenario.Promises).To(ContainElements(check.MembersAre{Who: members}, check.CutAtSurvivor{Host: survivor}))
}

func TestAnUnknownExpectedHostIsRefusedWithTheUsersNames(t *testing.T) {
	g := NewWithT(t)
	_, err := planExpecting(t, check.Expectation{Members: []string{"db-1", "db-9"}}, "")
	g.Expect(err).To(MatchError(ContainSubstring("the members db-1,db-9, but the cluster's hosts are db-")))

	_, err = planExpecting(t, check.Expectation{Loss: "survivor=db-9"}, "")
	g.Expect(err).To(MatchError(And(ContainSubstring("the survivor db-9 is not a host"), ContainSubstring("choose from db-"))))
}
