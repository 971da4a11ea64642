package scenarios_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
)

var _ = Describe("the example of firedrill init", func() {
	const name = "holds, and shows the disasters without a runbook"
	It(name, labels("real", name, runtimes()[1], named("quorum-lost")), func(ctx SpecContext) {
		runtimes()[1].mustSupport(named("quorum-lost"))
		dir := GinkgoT().TempDir()
		firedrill := func(args ...string) string {
			GinkgoHelper()
			cmd := exec.CommandContext(ctx, command, args...)
			cmd.Dir, cmd.WaitDelay, cmd.Cancel = dir, tearDown, func() error { return cmd.Process.Signal(syscall.SIGTERM) }
			out, err := cmd.CombinedOutput()
			Expect(err).NotTo(HaveOccurred(), "%s", out)
			return string(out)
		}
		firedrill("init")
		const table = `(?is)quorum-lost with backup-damaged +\d+ +held.*disk-full +no runbook.*3 drills: 3 held`
		Expect(firedrill("test", "--quiet", "--base-image", debian.BaseImage(GinkgoT()), "--junit", "junit.xml")).To(MatchRegexp(table))
		Expect(firedrill("report", "merge", "firedrill-runs")).To(MatchRegexp(table))
		Expect(os.ReadFile(filepath.Join(dir, "junit.xml"))).To(ContainSubstring("the plan has no runbook for it"))
	}, SpecTimeout(5*specDeadline), early)
})
