package scenarios_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// jobDrill is a drill with a backup job or a bucket of the user's.
type jobDrill struct {
	name      string
	files     string // an archive in testdata/backupjobs, which is written over the cluster; "": none
	sample    bool   // the cluster is the sample backup-job, and not the one with a single member
	onKubeadm bool   // the archive is the whole cluster, with the node m1
	disaster  string // "": data-lost
	flags     string

	verdict      harness.Verdict
	cause, place string
	catches      string // the check of the cause, if this drill is its control
	says         string // a part of the cause, a finding or a note
	prints       string // a part of the job's output in the evidence
}

const strictOnDB3 = "--rate 40 --on db-3 --strict --accept-hazard backups-spread"

var jobDrills = []jobDrill{
	{name: "uploads a tar.gz", sample: true, disaster: "quorum-lost", verdict: harness.Held},
	{name: "has its newest object damaged", sample: true, flags: "--complication backup-damaged", verdict: harness.Held, says: ".tar.gz, is cut off"},
	{name: "runs on every host", files: "every-host", sample: true, verdict: harness.Held},
	{name: "loses some files with their hosts", files: "every-host", sample: true, disaster: "quorum-lost", verdict: harness.Held, says: "were stored only in /srv/backups"},
	{name: "names its file by the day", files: "daily-name", verdict: harness.Held, says: "the job keeps (the runbook met 2)"},
	{name: "sends encrypted files by ssh", files: "vault", disaster: "quorum-lost", verdict: harness.Held},
	{name: "has its newest file removed", files: "local", flags: "--complication backup-missing", verdict: harness.Held, says: "writes are lost"},
	{name: "is ours, and each client of S3 reaches its bucket", files: "clients", verdict: harness.Held},
	{name: "lists its bucket first", files: "lists-bucket-first", verdict: harness.Held, says: "an earlier file"},
	{name: "prunes all but its latest backup", files: "spares-latest", verdict: harness.Held},
	{name: "has further paths in its sandbox", files: "sandbox-path", verdict: harness.Held, prints: "saving in /srv/work"},
	{name: "tries each member", files: "each-endpoint", sample: true, disaster: "member-lost", flags: strictOnDB3, verdict: harness.Held,
		says: "saved a backup between the fault and the recovery"},
	{name: "waits with a lock", files: "lock-and-link", flags: "--rate 40", verdict: harness.Held},
	{name: "has its backup of the survivor restored without a bump", files: "survivor-no-bump", sample: true, disaster: "quorum-lost", flags: "--rate 40",
		verdict: harness.Held, says: "which is from the disaster"},
	{name: "has its backup of the survivor damaged", files: "survivor", sample: true, disaster: "quorum-lost", flags: "--rate 40 --complication backup-damaged",
		verdict: harness.Held, says: "writes are lost"},

	{name: "asks only the lost member", files: "one-endpoint", sample: true, disaster: "member-lost", flags: strictOnDB3, verdict: harness.Violated,
		says: "the cluster kept its quorum, but the job on m1 saved no backup"},
	{name: "tries each member without a timeout", files: "no-timeout", sample: true, disaster: "member-lost", flags: strictOnDB3, verdict: harness.Violated,
		says: "has no --command-timeout"},
	{name: "moves its link first", files: "link-first", flags: "--rate 40", verdict: harness.Violated, cause: "backup-job-leftover", place: "recover.sh:4",
		says: "left /srv/backups/newest without a good backup"},
	{name: "writes another format", files: "other-format", verdict: harness.Violated, cause: "backup-format-differs", place: "recover.sh:5", says: "gzip, tar"},
	{name: "uses another name", files: "other-name", verdict: harness.Violated, cause: "backup-not-found", place: "recover.sh:4"},
	{name: "hides its failure in a pipe", files: "pipe", verdict: harness.Violated, cause: "backup-job-hides-failure", place: "backup.sh:4"},
	{name: "needs a PATH that cron lacks", files: "path", verdict: harness.Violated, cause: "backup-job-path",
		catches: "backup-job-delivers", place: "backup.sh:2", says: "lacks /usr/local/bin"},
	{name: "looks for a program off its PATH", files: "probes-path", flags: "--rate 40", verdict: harness.Violated, cause: "backup-job-path",
		place: "backup.sh:2", says: "lacks /usr/local/bin"},
	{name: "exits in the line that failed", files: "same-line", flags: "--rate 40", verdict: harness.Violated, cause: "backup-job-fails",
		place: "backup.sh:3", says: "snapshot must be requested to one selected node"},
	{name: "prunes the new backup", files: "prunes", verdict: harness.Violated, cause: "backup-job-fails", place: "backup.sh:3"},
	{name: "prunes the only good copy", files: "removes-first", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:2", says: "while etcd is down"},
	{name: "prunes first and uses sudo", files: "removes-first-sudo", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:3", says: "while etcd is down"},
	{name: "prunes after a failure", files: "goes-on", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:3", says: "while etcd is down"},
	{name: "prunes by age first", files: "prunes-by-age", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:4", says: "while etcd is down"},
	{name: "prunes its bucket by age", files: "prunes-bucket", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:3", says: "down for 14.0 days"},
	{name: "keeps the oldest backups", files: "keeps-oldest", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:4", says: "many old ones"},
	{name: "prunes by names that sort wrongly", files: "day-first", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:4", says: "do not sort by time"},
	{name: "counts empty directories", files: "empty-directories", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:5", says: "each failed run leaves"},
	{name: "counts empty files", files: "empty-files", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:4", says: "down for 7.0 days"},
	{name: "counts its own partial files", files: "partial-files", verdict: harness.Violated, cause: "backup-job-broken", place: "backup.sh:4", says: "each failed run leaves"},
	{name: "has its oldest file restored", files: "takes-oldest", verdict: harness.Violated, cause: "wrong-backup"},
	{name: "works only once", files: "fixed-name", verdict: harness.Violated, cause: "backup-job-fails", place: "backup:2", says: "no new file"},
	{name: "saves old data", files: "stale", verdict: harness.Violated, cause: "backup-job-fails", place: "backup:2", says: "before the job began"},
	{name: "keeps backups only on the lost host", files: "local", disaster: "quorum-lost", verdict: harness.Violated, cause: "backups-lost",
		catches: "backup-survives", says: "only on db-1"},
	{name: "stops working after the recovery", files: "member-id", verdict: harness.Violated, cause: "backup-job-broken", place: "backup:2", says: "no new file"},
	{name: "is left stopped", files: "timer-stopped", verdict: harness.Violated, cause: "backup-job-broken", place: "recover.sh:4", says: "backup.timer is inactive"},

	{name: "packs admin.conf before it prunes", files: "packs-admin-conf", onKubeadm: true, flags: "--rate 40", verdict: harness.Violated,
		cause: "backup-job-broken", place: "save:6", says: "many old ones"},

	{name: "stops before it prunes", files: "stops-early", flags: "--rate 40", verdict: harness.Inconclusive, says: "lack gsutil; at backup.sh:3"},
	{name: "copies its snapshot through proc", files: "proc-root", onKubeadm: true, flags: "--rate 40", verdict: harness.Inconclusive, says: "--kubernetes"},
	{name: "needs a program that the hosts lack", files: "lacks-program", verdict: harness.Inconclusive, says: "lack gsutil"},
	{name: "uploads to a server outside", files: "uploads-outside", verdict: harness.Inconclusive, says: "lack access to archive.invalid"},
	{name: "needs an earlier backup", files: "needs-earlier", verdict: harness.Inconclusive, says: "at backup.sh:3"},
	{name: "reads its old backups", files: "checks-old", verdict: harness.Inconclusive, says: "placeholders for old backups"},
	{name: "frees the quota before the runbook", files: "frees-quota", disaster: "quota-exceeded", flags: "--rate 40 --within 1m", verdict: harness.Inconclusive,
		says: "of its quota when the recovery began"},
	{name: "encrypts", files: "encrypted", verdict: harness.Inconclusive, says: "a command to decrypt"},
}

func backupJobCases() (cases []drillCase) {
	for _, c := range jobDrills {
		c.disaster = cmp.Or(c.disaster, "data-lost")
		cases = append(cases, drillCase{kind: "backup-job", name: c.name, scenario: named(c.disaster), on: []place{onRealHosts}, run: c.run, expect: c.expect})
	}
	return cases
}

func (c jobDrill) run(ctx SpecContext, _ place) reports.Report {
	report := drillAsUser(ctx, c.arguments()...)
	if c.place != "" {
		Expect(report.Cause).To(HaveField("File", BeARegularFile()), "%s", explain(report))
	}
	return report
}

func (c jobDrill) expect(report reports.Report) {
	expectVerdict(report, c.verdict)
	cause := cmp.Or(report.Cause, &reports.Cause{})
	Expect(cause).To(And(HaveField("ID", c.cause), HaveField("Place", c.place)), "%s", explain(report))
	Expect(fmt.Sprint(cause.Text, report.Findings, report.Runbook.Notes, report.Assumed)).To(ContainSubstring(c.says))
	Expect(cause.Check).To(HavePrefix(c.catches))
	if c.prints != "" {
		Expect(evidenceOf(GinkgoT(), report).BackupJob.Runs).To(ContainElement(HaveField("Output", ContainSubstring(c.prints))))
	}
	if c.place != "" {
		Expect(fmt.Sprint(cause.File, ":", cause.Line)).To(HaveSuffix("/" + c.place))
	}
}

func (c jobDrill) arguments() []string {
	from, runbook, flags := "testdata/lacks", "restore.sh", c.flags+" --on db-1"
	if c.sample {
		from, flags = "backup-job", c.flags
	}
	cluster := copyWith(filepath.Join(fixtures, "clusters", from), "")
	if c.onKubeadm {
		cluster, flags = GinkgoT().TempDir(), c.flags+" --on m1 --arg {backup}"
	}
	if c.files != "" {
		archive, err := txtar.ParseFile(filepath.Join(fixtures, "../scenarios/testdata/backupjobs", c.files+".txtar"))
		Expect(err).NotTo(HaveOccurred())
		Expect(os.RemoveAll(filepath.Join(cluster, "cluster.yaml"))).To(Succeed())
		Expect(txtar.Write(archive, cluster)).To(Succeed())
		runbook = "recover.sh"
	}
	args := []string{c.disaster, "--cluster", cluster, "--runbook", filepath.Join(cluster, runbook), "--base-image", debian.BaseImage(GinkgoT()), "--preload-keys", "200"}
	return append(args, strings.Fields(flags)...)
}
