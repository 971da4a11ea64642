package workstation

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
)

func TestAChangeThatDoesNotRunCanExplainOnlyALaterFailure(t *testing.T) {
	g := NewWithT(t)
	d := pageDriver{runbook: &runbook.Runbook{Name: "restore.md"}, page: &runbook.Page{}}
	d.page.Parsed.Strays = []page.Excerpt{{Line: 14}}
	var recorder record.Recorder
	d.recordStrays(&recorder, 10)
	g.Expect(recorder.Evidence().Limitations).To(BeEmpty())

	d.recordStrays(&recorder, 20)
	g.Expect(recorder.Evidence().Assumptions).To(ConsistOf(ContainSubstring("restore.md:14")))
	g.Expect(recorder.Evidence().Limitations).To(ConsistOf(And(
		HaveField("Reason", ContainSubstring("restore.md:14")), HaveField("Terms", BeEmpty()), HaveField("PreventsPass", false))))
}
