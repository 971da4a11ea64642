package policy_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestUnsupportedLinesAreLeftOut(t *testing.T) {
	for name, took := range map[string]func(mib, number int64) int64{
		"mostly noise":          func(mib, number int64) int64 { return mib + 70*number },
		"a negative fixed time": func(mib, _ int64) int64 { return 10*mib - 150 },
		"faster with more data": func(mib, _ int64) int64 { return 1000 - mib },
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			r := head(t)
			runs := all(r)
			for _, run := range runs {
				run.Phases[policy.Upload] = took(run.DatabaseBytes>>20, int64(run.Number))
			}
			r = r.Assemble(runs)

			g.Expect(r.Fits).To(HaveEach(HaveField("Phase", Not(Equal(policy.Upload)))))
			g.Expect(r.Unfitted).To(HaveEach(HaveSuffix(`the measurements of "uploaded" do not fit a straight line`)))
		})
	}
}

func TestLinesOfOlderVersionsAreFittedAgain(t *testing.T) {
	r := head(t)
	stored := r.Assemble(all(r))
	for _, run := range stored.Runs {
		run.Phases[policy.Upload] = 1000 - run.DatabaseBytes>>20
	}
	g := NewWithT(t)
	opened, err := policy.Decode(encoded(t, stored))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(opened).To(And(
		HaveField("Fits", HaveEach(HaveField("Phase", Not(Equal(policy.Upload))))), HaveField("Unfitted", HaveEach(ContainSubstring("uploaded"))),
	))
}

func TestProportionalTimeIsFittedThroughTheOrigin(t *testing.T) {
	r := head(t)
	runs := all(r)
	for _, run := range runs {
		run.Phases[policy.Upload] = 10*(run.DatabaseBytes>>20) + 4 - 10*int64(run.Number%2)
	}
	NewWithT(t).Expect(r.Assemble(runs).Fits).To(ContainElement(And(
		HaveField("Phase", policy.Upload), HaveField("Fixed", BeZero()), HaveField("PerGiB", BeNumerically("~", 10240, 100)),
	)))
}
