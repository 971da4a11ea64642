package scenarios_test

import (
	"os"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
)

var _ = Describe("the example of firedrill init", func() {
	It("holds, and shows the disasters without a runbook", Label("plan"), alwaysLive(onRealHosts), SpecTimeout(specTimeout), func(ctx SpecContext) {
		onRealHosts.mustSupport(named("quorum-lost"))
		dir := GinkgoT().TempDir()
		firedrill := func(args ...string) string {
			GinkgoHelper()
			out, err := firedrillIn(ctx, dir, args...)
			Expect(err).NotTo(HaveOccurred(), "%s", out)
			return string(out)
		}
		firedrill("init")
		const table = `(?is)data-lost, second time +\d+ +passed.*data-lost with backup-damaged +\d+ +passed.*member-lost \(m1 is lost\) +\d+ +passed.*6 drills: 6 passed`
		out := firedrill("test", "data-lost", "quorum-lost", "member-lost", "quota-exceeded", // one disaster for each script
			"--victim", "m1", "--replacement", "prepared", "--quiet", "--base-image", debian.BaseImage(GinkgoT()), "--junit", "junit.xml")
		Expect(out).To(MatchRegexp(table))
		Expect(out).NotTo(ContainSubstring("disk-full"))
		Expect(firedrill("report", "merge", "firedrill-runs")).To(And(MatchRegexp(table), MatchRegexp(`(?i)disk-full +no runbook`)))
		Expect(os.ReadFile(filepath.Join(dir, "junit.xml"))).To(ContainSubstring("the plan has no runbook for this disaster"))
	})
})

var _ = Describe("a policy with a runbook", func() {
	It("times its lines beside a documented procedure", Label("plan"), alwaysLive(onRealHosts), SpecTimeout(specTimeout), func(ctx SpecContext) {
		onRealHosts.mustSupport(named("data-lost"))
		dir := copyWith(filepath.Join(fixtures, "clusters/testdata/lacks"), `-- slow.sh --
#!/bin/bash
sleep 2
ssh "$1" sudo restore-etcd
-- policy.yaml --
policy: {interval: 4s}
sweep:
  {sizes: [2MiB], members: [1], runs: 1, procedures: [etcd-snapshot-restore], runbook: {file: slow.sh, cluster: ., arg: [db-1]}}
`)
		elsewhere := GinkgoT().TempDir()
		out, err := firedrillIn(ctx, elsewhere, "policy", filepath.Join(dir, "policy.yaml"), "--out", "sweep", "--base-image", debian.BaseImage(GinkgoT()))
		Expect(err).To(MatchError("exit status 2"), "one run is too few for a verdict:\n%s", out)
		result, err := sweep.Read(filepath.Join(elsewhere, "sweep"))
		Expect(err).NotTo(HaveOccurred())
		Expect(result.Runs).To(HaveExactElements(HaveField("Lines", BeEmpty()), HaveField("Lines", ContainElements(
			And(HaveField("Place", "slow.sh:2"), HaveField("Sleep", "sleep 2")), And(HaveField("Place", "slow.sh:3"), HaveField("Sleep", "")),
		))), "%s", out)
	})
})

// firedrillIn runs the command in a directory, and returns both its outputs.
func firedrillIn(ctx SpecContext, dir string, args ...string) ([]byte, error) {
	cmd := commandOf(ctx, args...)
	cmd.Dir = dir
	return cmd.CombinedOutput()
}
