package cli

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/drift"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

func TestRunbooksAreNamedUntilTheyAreUpdated(t *testing.T) {
	g := NewWithT(t)
	p := newPlanApp(t)
	load := func(settings string) *starter.Set {
		writeInput(t, "cluster/cluster.yaml", settings)
		set, err := generate.Starters(drill.Options{Cluster: "./cluster"})
		g.Expect(err).NotTo(HaveOccurred())
		return set
	}

	before := load("etcd-version: 3.6.5")
	p.call("init full --cluster ./cluster", exitHeld)
	p.call("runbook new quota-exceeded single.sh --cluster ./cluster", exitHeld)
	writeInput(t, "own.sh", "true\n")
	writeInput(t, planfile.Name, `cluster: ./cluster
disasters:
  data-lost: {runbook: full/runbooks/restore.sh}
  quota-exceeded: {runbook: single.sh}
  disk-full: {runbook: own.sh}
`)
	plan, err := p.readPlan(planfile.Name)
	g.Expect(err).NotTo(HaveOccurred())
	review := drift.Review{Dir: "./cluster", Plan: plan}
	g.Expect(review.Runbooks(before.Files(), before, false)).To(BeZero())

	after := load("system: {tools: [/opt/bin/etcdctl, /opt/bin/etcdutl]}")
	g.Expect(review.Runbooks(before.Files(), after, true).Text).To(MatchRegexp(`(?s)restore.sh.*single.sh.*\n  firedrill runbook update\n.*by hand.*own.sh`))
	p.call("runbook update single.sh", exitHeld, "updated single.sh")
	g.Expect(review.Runbooks(after.Files(), after, false).Outdated).To(ConsistOf("full/runbooks/restore.sh"))
	p.call("runbook update", exitHeld, "updated full/runbooks/facts.bash")
	g.Expect(review.Runbooks(after.Files(), after, false)).To(BeZero())

	unfit := load("system: {tools: [/opt/bin/etcdctl]}")
	g.Expect(review.Runbooks(after.Files(), unfit, true).Text).To(MatchRegexp(`restore.sh: .*m1 has no etcdutl`))
	p.call("runbook update", exitViolated, "m1 has no etcdutl")
}
