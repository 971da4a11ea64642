package render_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// sweptLarge returns a sweep of 256 MiB whose loss comes from added drills of 16 MiB. Other load has slowed the runs of one size.
func sweptLarge(slowed policy.Size) policy.Result {
	r := swept(3, false)
	r.Sweep.Sizes = []policy.Size{256 << 20}
	r.LossSize = 16 << 20
	for i, run := range r.Runs {
		if !r.MeasuresLoss(run.Point) {
			r.Runs[i].Loss = nil
		}
		if run.Size == slowed {
			r.Runs[i].Unfit = []string{"busy"}
		}
	}
	return r.Assemble(r.Runs)
}

func TestLargeSweepNeedsOnlyTheLossOfItsSmallDrills(t *testing.T) {
	g := NewWithT(t)
	r := sweptLarge(16 << 20)
	g.Expect(r.Verdict()).To(Equal(harness.Held))
	g.Expect(render.SweepHTML(r, nil)).To(ContainSubstring("each larger drill timed one backup"))

	g.Expect(r.Assemble(r.RequestedRuns()).Verdict()).To(Equal(harness.Inconclusive))
}

func TestSmallDrillsDoNotStandInForExcludedLargeOnes(t *testing.T) {
	g := NewWithT(t)
	r := sweptLarge(256 << 20)
	g.Expect(r.Verdict()).To(Equal(harness.Inconclusive))
	g.Expect(r.Alternatives).To(BeEmpty())
	g.Expect(render.Style{}.SweepSummary(r)).To(MatchRegexp(`A restore of 256 MiB took up to [\d.]+ s \(unreliable\), and the possible data loss is unknown`))
}
