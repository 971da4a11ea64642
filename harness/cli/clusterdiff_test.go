package cli

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

func TestRunbooksAreNamedUntilTheyAreUpdated(t *testing.T) {
	g := NewWithT(t)
	p := newPlanApp(t)
	load := func(settings string) starter.Set {
		writeInput(t, "cluster/cluster.yaml", settings)
		set, err := starter.Load(drill.Options{Cluster: "./cluster"})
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
	o := diffOptions{diff: drill.DiffOptions{Dir: "./cluster"}, plan: plan}
	g.Expect(reviewRunbooks(o, before, before, false)).To(BeZero())

	after := load("system: {tools: [/opt/bin/etcdctl, /opt/bin/etcdutl]}")
	g.Expect(reviewRunbooks(o, before, after, true).text).To(MatchRegexp(`(?s)restore.sh.*single.sh.*\n  firedrill runbook update\n.*by hand.*own.sh`))
	p.call("runbook update single.sh", exitHeld, "updated single.sh")
	g.Expect(reviewRunbooks(o, after, after, false).outdated).To(ConsistOf("full/runbooks/restore.sh"))
	p.call("runbook update", exitHeld, "updated full/runbooks/facts.bash")
	g.Expect(reviewRunbooks(o, after, after, false)).To(BeZero())

	unfit := load("system: {tools: [/opt/bin/etcdctl]}")
	g.Expect(reviewRunbooks(o, after, unfit, true).text).To(MatchRegexp(`restore.sh: .*m1 has no etcdutl`))
	p.call("runbook update", exitViolated, "m1 has no etcdutl")
}
