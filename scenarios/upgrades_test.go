package scenarios_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// It upgrades every member and takes all of them back. The other upgrades are made of the same steps.
// It is in no slice and runs alone, because it compiles etcd 3.6.
var _ = Describe("upgrade", func() {
	It("etcd-downgrade holds between 3.6 and 3.7", Label("process", "etcd", "upgrade", "etcd-downgrade"), func(ctx SpecContext) {
		dir := GinkgoT().TempDir()
		old, ours := filepath.Join(dir, "old"), filepath.Join(dir, "new")
		out, err := exec.CommandContext(ctx, "../fixtures/etcd/build.sh", "3.6.17", old).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", out)
		this, err := os.Executable()
		Expect(err).NotTo(HaveOccurred())
		Expect(os.Mkdir(ours, 0o755)).To(Succeed())
		for _, tool := range []string{"etcd", "etcdctl", "etcdutl"} {
			Expect(os.Symlink(this, filepath.Join(ours, tool))).To(Succeed())
		}
		versions := place{"process", process.Supports, func(context.Context) (harness.Runtime, error) {
			return process.New(process.Options{EtcdBin: old, UpgradeTo: ours})
		}}
		all := scenarios.Upgrades()
		downgrade := all[slices.IndexFunc(all, func(s harness.Scenario) bool { return s.Name == "etcd-downgrade" })]
		report := run(ctx, versions, downgrade)
		Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
	}, SpecTimeout(2*specDeadline), Serial)
})
