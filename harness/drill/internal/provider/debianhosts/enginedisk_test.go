package debianhosts

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestARunbookNeedsRoomOnDockersDisk(t *testing.T) {
	g := NewWithT(t)
	p := New(sitetest.Build(t, 0, sitetest.New("m1")).Site, &layout.Cluster{Members: []layout.Member{{Host: "m1"}}})
	p.workstationUp = func(context.Context) error { return nil }
	check := func(stat string) error {
		p.workstation = &machine{answer: harness.Output{Stdout: stat}}
		return p.checkEngineDisk(t.Context())
	}

	g.Expect(check("23296 4096\n")).To(MatchError(ContainSubstring("Docker's disk, which has only 91 MiB free, but the recovery may need 128 MiB")))
	g.Expect(check("32768 4096\n")).To(Succeed())
	g.Expect(check("")).To(MatchError(ContainSubstring("measure the free space")))
}

func TestEachMemberNeedsRoomForTheLargestDatabase(t *testing.T) {
	needed := spaceForRecovery(3, []harness.MemberView{{DBSize: 100 << 20}, {DBSize: 1 << 20}})
	NewWithT(t).Expect(needed).To(BeEquivalentTo(984 << 20))
}
