package scenarios_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/reports"
)

// projectCases have a project of Ansible that runs from its root, with answers, collections, a key and its own workstation.
func projectCases() []drillCase {
	return []drillCase{{
		kind: "real", name: "Ansible project", scenario: named("data-lost"), on: []place{onRealHosts}, run: runProject,
		expect: func(report reports.Report) {
			expectHeld(report)
			Expect(report.Lacks).To(BeEmpty())
			Expect(report.Assumed).To(ContainElement(HavePrefix("ansible-core 2.")))
			Expect(json.Marshal(report)).To(ContainSubstring(`plays for workers, proxies, because no host matches."`))
		},
	}}
}

func runProject(ctx SpecContext, _ place) reports.Report {
	cluster, project := GinkgoT().TempDir(), GinkgoT().TempDir()
	Expect(os.CopyFS(cluster, os.DirFS(filepath.Join(fixtures, "clusters/testdata/lacks")))).To(Succeed())
	Expect(os.CopyFS(cluster+"/workstation", os.DirFS("testdata/workstation"))).To(Succeed())
	Expect(os.CopyFS(project, os.DirFS("testdata/project"))).To(Succeed())
	made, err := pki.New("ops", time.Now())
	Expect(err).NotTo(HaveOccurred())
	Expect(os.WriteFile(project+"/ops.key", made.KeyPEM(), 0o600)).To(Succeed())

	report := drillAsUser(ctx, "data-lost", "--cluster", cluster, "--runbook", project+"/bin/recover", "--base-image", debian.BaseImage(GinkgoT()),
		"--preload-keys", "200", "--input", "7", "--input", "drill", "--input", "yes", "--input", "sure")
	Expect(os.ReadFile(filepath.Join(report.Directory, "transcript.txt"))).To(ContainSubstring("roles/restore/tasks/main.yml:12"))
	Expect(os.ReadFile(filepath.Join(report.Directory, "transcript.txt"))).NotTo(MatchRegexp(`(?m)^\s*\^ here$`))
	return report
}
