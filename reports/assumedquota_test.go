package reports

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAReducedQuotaIsAnAssumption(t *testing.T) {
	g := NewWithT(t)
	ev := &harness.Evidence{
		ReducedQuotas: []harness.ReducedQuota{{Host: "m1", Configured: 2 << 30, Reduced: 60 << 20}},
		QuotaStruck:   []harness.MemberView{{Host: "m1", DBSize: 100, DBInUse: 99}},
	}
	g.Expect(assumedOf(ev, nil)).To(ConsistOf(MatchRegexp(`^a quota of 60\S* MiB instead of the configured 2\S* GiB$`)))

	ev.QuotaStruck[0].DBInUse = 10
	g.Expect(assumedOf(ev, nil)).To(ConsistOf(HaveSuffix("own compaction was not tested")))
}
