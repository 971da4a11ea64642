package scenarios_test

import (
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
)

var _ = Describe("a project of Ansible", func() {
	const name, disaster = "runs from its root, with answers, collections, a key and its own workstation", "data-lost"
	It(name, labels("real", name, runtimes()[1], named(disaster)), func(ctx SpecContext) {
		runtimes()[1].mustSupport(named(disaster))
		cluster, project := GinkgoT().TempDir(), GinkgoT().TempDir()
		Expect(os.CopyFS(cluster, os.DirFS(filepath.Join(fixtures, "clusters/testdata/lacks")))).To(Succeed())
		Expect(os.CopyFS(cluster+"/workstation", os.DirFS("testdata/workstation"))).To(Succeed())
		Expect(os.CopyFS(project, os.DirFS("testdata/project"))).To(Succeed())
		made, err := pki.New("ops", time.Now())
		Expect(err).NotTo(HaveOccurred())
		Expect(os.WriteFile(project+"/ops.key", made.KeyPEM(), 0o600)).To(Succeed())

		report, _ := drillAsUser(ctx, disaster, "--cluster", cluster, "--runbook", project+"/bin/recover", "--base-image", debian.BaseImage(GinkgoT()),
			"--preload-keys", "200", "--input", "7", "--input", "drill", "--input", "yes", "--input", "sure")
		Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		Expect(report.Lacks).To(BeEmpty())
		Expect(os.ReadFile(filepath.Join(report.Directory, "transcript.txt"))).To(ContainSubstring("roles/restore/tasks/main.yml:12"))
		Expect(os.ReadFile(filepath.Join(report.Directory, "transcript.txt"))).NotTo(MatchRegexp(`(?m)^\s*\^ here$`))
		Expect(os.ReadFile(filepath.Join(report.Directory, "report.json"))).To(ContainSubstring(`plays for workers, proxies, because no host matches."`))
	}, SpecTimeout(3*specDeadline), early)
})
