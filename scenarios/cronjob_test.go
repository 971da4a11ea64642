package scenarios_test

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
)

// cronJobDrills run on the sample cronjob. Their files are in testdata/cronjobs.
var cronJobDrills = []jobDrill{
	{name: "writes to a claim and a bucket", disaster: "quorum-lost", verdict: harness.Held, says: "no backup was lost", prints: "s3://etcd-backups/prod/etcd-"},
	{name: "lies on a node", files: "on-a-node", flags: "--arg /var/backups/etcd", verdict: harness.Held, says: "your job cronjob/save-etcd took a backup"},

	{name: "has no shell", files: "no-shell", verdict: harness.Violated, cause: "backup-job-fails", place: "job.yaml:17", says: `"/bin/sh"`},
	{name: "hides its failure", files: "pipe", verdict: harness.Violated, cause: "backup-job-hides-failure", place: "job.yaml:23", prints: "the word is ***"},
	{name: "prunes first", files: "removes-first", verdict: harness.Violated, cause: "backup-job-broken", place: "job.yaml:18", says: "while etcd is down"},
	{name: "is left suspended", files: "suspended", verdict: harness.Violated, cause: "backup-job-broken", place: "recover.sh:4", says: "is suspended"},

	{name: "lacks its image", files: "no-image", verdict: harness.Inconclusive, says: "lack the image example.invalid/saver:1; at job.yaml:16"},
	{name: "lacks a directory", files: "no-directory", verdict: harness.Inconclusive, says: "/opt/keys is not a directory"},
	{name: "needs a server outside", files: "uploads-outside", verdict: harness.Inconclusive, says: "lack access to archive.invalid; at job.yaml:26"},
}

func cronJobCases() (cases []drillCase) {
	for _, c := range cronJobDrills {
		c.disaster = cmp.Or(c.disaster, "data-lost")
		cases = append(cases, drillCase{
			kind: "cronjob", name: c.name, scenario: named(c.disaster), on: []place{onRealHosts}, decorators: []any{declares(needs.Kubernetes)},
			run: c.runCronJob, expect: c.expectOfCronJob,
		})
	}
	return cases
}

func (c jobDrill) runCronJob(ctx SpecContext, _ place) reports.Report {
	needKubernetes()
	cluster := copyWith(filepath.Join(fixtures, "clusters", "cronjob"), "")
	if c.files != "" {
		writeCronJobFiles(cluster, "common")
		writeCronJobFiles(cluster, c.files)
	}
	runbook := filepath.Join(cluster, "recover.sh")
	if _, err := os.Stat(runbook); err != nil {
		runbook = filepath.Join(cluster, "restore.sh")
	}
	args := []string{c.disaster, "--cluster", cluster, "--runbook", runbook, "--base-image", debian.BaseImage(GinkgoT())}
	return drillAsUser(ctx, append(args, strings.Fields(c.flags+" --kubernetes --on each --preload-keys 200")...)...)
}

// writeCronJobFiles writes an archive over a copy of the sample. A node in the archive replaces the sample's.
func writeCronJobFiles(cluster, name string) {
	archive, err := txtar.ParseFile(filepath.Join(fixtures, "../scenarios/testdata/cronjobs", name+".txtar"))
	Expect(err).NotTo(HaveOccurred())
	for _, f := range archive.Files {
		Expect(os.RemoveAll(filepath.Join(cluster, f.Name))).To(Succeed())
		if strings.HasSuffix(f.Name, harness.ManifestPath) {
			Expect(os.RemoveAll(filepath.Join(cluster, "cp-1"))).To(Succeed())
		}
	}
	Expect(txtar.Write(archive, cluster)).To(Succeed())
}

func (c jobDrill) expectOfCronJob(report reports.Report) {
	c.expect(report)
	job := evidenceOf(GinkgoT(), report).BackupJob
	Expect(job.Schedule).To(HaveField("Interval", Not(BeZero())))
	if c.verdict == harness.Held {
		Expect(job.Runs).To(ContainElement(And(HaveField("Occasion", harness.JobInOutage), HaveField("ExitCode", Not(BeZero())))))
	}
}

func TestCertificatesInSecretsCannotExpire(t *testing.T) {
	expired := named("certificates-expired")
	expired.Recover = recovery.Runbook{Path: realRunbook("do-nothing.sh")}
	err := drill.Validate(expired, drill.Options{Cluster: filepath.Join(fixtures, "clusters", "cronjob"), Kubernetes: true})
	NewWithT(t).Expect(err).To(MatchError(ContainSubstring("backup-job.secrets")))
}
