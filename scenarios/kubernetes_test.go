package scenarios_test

import (
	"os"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/required"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
	"github.com/etcd-firedrill/firedrill/reports"
)

// chances is how many drills a controller gets to delete a healthy pod. Whether it does depends on which of its informers
// lists again first, and on which pods it picks.
const chances = 5

// Each check of Kubernetes is seen to hold and to fail on a real control plane.
var _ = Describe("Kubernetes", func() {
	const kept, disturbed = harness.Held, harness.Violated
	for _, c := range []struct {
		scenario, about string
		pods, informers harness.Verdict
	}{
		{"etcd-snapshot-restore", "deletes healthy pods if its controllers run on", disturbed, kept},
		{"etcd-snapshot-restore-controllers-stopped", "disturbs no pod if its controllers were stopped", kept, kept},
		{"etcd-snapshot-restore-no-bump", "keeps outdated data without a revision bump", harness.Inconclusive, disturbed},
	} {
		It(c.about+": "+c.scenario, Label("control-plane"), func(ctx SpecContext) {
			var report reports.Report
			for range chances {
				report = seen(func() reports.Report { return runWithKubernetes(ctx, c.scenario) })
				Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
				Expect(report.Kubernetes.LeaderElection).To(Equal("off"))
				Expect(verdictOf(report, check.InformersCurrent{}.Name())).To(Equal(c.informers), "%s", explain(report))
				Expect(verdictOf(report, check.ObjectsKept{}.Name())).To(Equal(disturbed), "a restore loses changes: %s", explain(report))
				if c.pods != disturbed || verdictOf(report, check.PodsUndisturbed{}.Name()) != kept {
					break
				}
			}
			if c.pods != harness.Inconclusive { // deaf controllers may do anything
				Expect(verdictOf(report, check.PodsUndisturbed{}.Name())).To(Equal(c.pods), "%s", explain(report))
			}
		}, SpecTimeout(2*specDeadline), early)
	}
	It("keeps all objects where no data is lost: etcd-member-replace", Label("control-plane"), func(ctx SpecContext) {
		report := seen(func() reports.Report { return runWithKubernetes(ctx, "etcd-member-replace") })
		for _, c := range check.OfKubernetes() {
			Expect(verdictOf(report, c.Name())).To(Equal(kept), "%s: %s", c.Name(), explain(report))
		}
	}, SpecTimeout(specDeadline), early)
})

func runWithKubernetes(ctx SpecContext, name string) reports.Report {
	GinkgoHelper()
	needKubernetes()
	return runWith(ctx, runtimes()[0], named(name), drill.Options{Kubernetes: true})
}

func needKubernetes() {
	GinkgoHelper()
	if _, err := os.Stat(filepath.Join(os.Getenv(programs.Variable), programs.ControllerManager)); err != nil && !required.Is(required.Kubernetes) {
		Skip("no programs of Kubernetes: make kubernetes builds them, and " + programs.Variable + " names their directory")
	}
}
