package scenarios_test

import (
	_ "embed" // for the jobs and the runbooks
	"io/fs"
	"os"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

var (
	//go:embed testdata/totalloss/systemd.txtar
	totalLossOnSystemd string
	//go:embed testdata/totalloss/kubeadm.txtar
	totalLossOnKubeadm string
)

// Parts of archives that vary the backup job.
const (
	jobInBucket  = "-- cluster.yaml --\nbackup-job: {cron: /etc/cron.d/backup, files: [s3://vault/snapshots]}\n"
	jobOnMembers = "-- cluster.yaml --\nbackup-job: {cron: /etc/cron.d/backup, files: [/srv/backups/snapshots]}\n" +
		"-- all/etc/default/backup --\nstore() { install -D $1 /srv/backups/$2; }\n-- from-disk.sh --\n#!/bin/bash\netcdutl snapshot status $1\n"
	withEncryption = "-- all/etc/kubernetes/manifests/kube-apiserver.yaml --\nspec: {containers: [{command: [kube-apiserver, " +
		"--encryption-provider-config=/srv/at-rest.yaml]}]}\n-- all/etc/kubernetes/audit.log --\na request\n"
	savesOnlySettings = "-- all/etc/default/backup --\nfiles=(etc/etcd.env)\n"
)

func totalLossCases() (cases []drillCase) {
	const onEach = "--on each"
	inBucket := totalLossOnSystemd + jobInBucket
	for _, d := range []realDrill{
		{name: "all restored", cluster: "tls", added: inBucket, runbook: "recover.sh", flags: onEach},
		{name: "all restored on kubeadm", cluster: "kubeadm-tls", added: totalLossOnKubeadm + jobInBucket, runbook: "recover.sh", flags: onEach},
		{name: "keys of Kubernetes not saved", cluster: "tls", added: inBucket + withEncryption, runbook: "recover.sh", flags: onEach + " --strict",
			catches: "kubernetes-files-restored", detail: "kube-apiserver.yaml and /srv/at-rest.yaml on m1, m2 and m3"},
		{name: "backups on the members", cluster: "tls", added: totalLossOnSystemd + jobOnMembers, runbook: "from-disk.sh", flags: onEach,
			catches: "backup-survives", cause: "stored only on db-1, db-2 and db-3"},
		{name: "certificates not saved", cluster: "tls", added: inBucket + savesOnlySettings, runbook: "recover.sh", flags: onEach,
			catches: "procedure-completed", cause: "s3://vault lack etcd's certificates with their keys."},
		{name: "clients locked out by a new CA", cluster: "tls", added: inBucket + savesOnlySettings, runbook: "new-ca.sh",
			catches: "service-restored", cause: "lack etcd's certificates"},
	} {
		d.scenario = "quorum-lost"
		d.flags += " --victim all --arg {backup} --rate 40"
		c := d.asCase().expecting(func(report reports.Report) {
			d.expect(report)
			expectLost("m1", "m2", "m3")(report)
			Expect(evidenceOf(GinkgoT(), report).Replacement).To(HaveField("Kind", harness.ReplacementEmpty))
			expectNoPrivateKey(os.DirFS(report.Directory))
		})
		c.kind = "total-loss"
		cases = append(cases, c)
	}
	return cases
}

func expectNoPrivateKey(run fs.FS) {
	GinkgoHelper()
	Expect(fs.WalkDir(run, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(run, name)
		Expect(content).NotTo(MatchRegexp(`MI\w+(AgEAMBMGByqGSM49|IBADANBgkqhkiG9w0B)`), "%s has the start of a key in PKCS #8", name)
		return err
	})).To(Succeed())
}
