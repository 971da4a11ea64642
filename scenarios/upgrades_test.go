package scenarios_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// upgradeCases upgrade every member and take all of them back. The other upgrades are made of the same steps.
func upgradeCases() []drillCase {
	all := scenarios.Upgrades()
	downgrade := all[slices.IndexFunc(all, func(s harness.Scenario) bool { return s.Name == "etcd-downgrade" })]
	c := holds("upgrade", downgrade, place{onProcesses.name, process.Supports, openTwoVersions})
	c.decorators = []any{declares(needs.Alone)} // because it compiles etcd 3.6
	return []drillCase{c}
}

// openTwoVersions returns processes that begin with etcd 3.6, and can be upgraded to ours.
func openTwoVersions(ctx context.Context) (harness.Runtime, error) {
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
	return process.New(process.Options{EtcdBin: old, UpgradeTo: ours})
}
