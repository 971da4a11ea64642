package debianhosts

import (
	"testing"

	. "github.com/onsi/gomega"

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
