package drill

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestSpaceForARunbookIsCountedBeforeTheStart(t *testing.T) {
	g := NewWithT(t)
	p := plan{hosts: harness.HostNames(1, 3), kind: byRunbook}
	p.scenario.Backups.Every = time.Second
	g.Expect(p.databaseCopies(Options{})).To(Equal(6))

	p.layout = &layout.Cluster{Lost: []string{"m2", "m3"}}
	g.Expect(p.databaseCopies(Options{RestoreOnly: true})).To(Equal(12))

	p.layout.Lost = nil
	p.scenario.Break = []harness.Fault{fault.RuinData{Who: harness.Everyone}}
	g.Expect(p.databaseCopies(Options{RestoreOnly: true})).To(Equal(11))
	g.Expect(p.databaseCopies(Options{})).To(Equal(16))
}
