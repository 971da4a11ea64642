package debianhosts

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestWhatTheNodesLackIsAssumed(t *testing.T) {
	p := New(sitetest.Build(t, 0, sitetest.New("m1")).Site, &layout.Cluster{Members: []layout.Member{
		{Hostname: "a", System: layout.System{Sudo: layout.SudoPassword, Missing: []string{"crictl", "ctr"}}},
		{Hostname: "b", System: layout.System{Sudo: layout.SudoMissing}},
		{Hostname: "c"},
	}})
	p.recordDepartures()
	NewWithT(t).Expect(p.site.Recorder.Evidence().Assumptions).To(ConsistOf(
		"passwordless sudo, which you do not have on a and b",
		"crictl, which you do not have on a",
	))
}

func TestKeysThatOutliveEveryHostAreAssumed(t *testing.T) {
	for isTotal, want := range map[bool]string{true: "in /etc/firedrill on new machines", false: "the CA's key"} {
		g := NewWithT(t)
		p := providerOf(t, layout.Member{Host: "m1", ClientURL: "https://db-1:2379"})
		p.layout.TotalLoss = isTotal
		g.Expect(p.layout.Lose([]string{"m1"}, harness.ReplacementEmpty)).To(Succeed())
		p.recordWhatSurvivesTotalLoss()
		g.Expect(p.site.Recorder.Evidence().Assumptions).To(ContainElement(ContainSubstring(want)))
	}
}

func TestAScriptBeforeTheStartIsAssumedToSetUpNothing(t *testing.T) {
	g := NewWithT(t)
	p := providerOf(t, layout.Member{Host: "m1", HasPreStartScript: true})
	p.recordDepartures()
	g.Expect(p.startsEmptyFirst()).To(BeFalse())
	g.Expect(p.site.Recorder.Evidence().Assumptions).To(ContainElement(ContainSubstring("sets up no users")))
}
