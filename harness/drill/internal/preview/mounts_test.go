package preview

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestAHostShowsItsMountPoints(t *testing.T) {
	g := NewWithT(t)
	c, err := layout.Load("../../../../fixtures/clusters/testdata/own-disk", 0, nil)
	g.Expect(err).NotTo(HaveOccurred())
	want := reports.PlanFact{Name: "mount point", Values: []string{"/var/lib/etcd (with lost+found), from db-1/etc/fstab"}}
	g.Expect(Of(c, nil)).To(ContainElement(HaveField("Facts", ContainElement(want))))
}
