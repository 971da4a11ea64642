package scenarios_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/statistics"
)

// fixtures is the absolute path of that folder.
var fixtures, _ = filepath.Abs("../fixtures")

func realRunbook(name string) string { return filepath.Join(fixtures, "runbooks", "real", name) }

const backup = "/var/backups/etcd/latest.db"

// replaceLost is a runbook that finds the lost member by itself. The path is relative to the samples.
const replaceLost = "../../../scenarios/testdata/victims/replace-lost.sh"

// realDrill is a drill on real hosts, and its expected result.
type realDrill struct {
	name     string
	scenario string
	cluster  string // a built-in one, or a directory of fixtures/clusters
	runbook  string // in that directory, or else in fixtures/runbooks/real; "": the documented procedure
	flags    string
	etcd34   bool
	added    string // a txtar archive, whose files are appended to those of a copy of the cluster
	// catches is the check that must be Violated; "": the drill must hold. says is a part of its detail, or of the diagnosis.
	catches, says string
	detail        string // a part of that check's own detail
	only          bool   // no other promise is violated
	place         string // of the cause
	cause         string // a part of its text or its remedy
	skips         string // a check for which the drill must not wait, because the verdict and its cause are certain
}

var realDrills = []realDrill{
	{name: "ssh", scenario: "quorum-lost", cluster: "systemd", runbook: "ssh-restore.sh", flags: "--arg " + backup + " --input yes"},
	{name: "ansible", scenario: "quorum-lost", cluster: "systemd", runbook: "ansible-restore.yml", flags: "--arg=-iinventory.ini --arg=-esnapshot=" + backup},
	{name: "page", scenario: "member-corrupt", cluster: "systemd", runbook: "replace-member.md", flags: "--set BAD-SERVER=m3"},
	{name: "node script", scenario: "quorum-lost", cluster: "systemd", runbook: "node-systemd.sh", flags: "--on each", catches: "cut-at-snapshot", says: "an empty cluster",
		skips: "restart-keeps-members"},
	{name: "node script with etcd 3.4", scenario: "quorum-lost", cluster: "systemd", runbook: "node-systemd.sh", flags: "--on each", etcd34: true},
	{name: "static Pod", scenario: "data-lost", cluster: "kubeadm", runbook: "node-static-pod.sh", flags: "--on each", catches: "members-are", says: "three single-member clusters"},

	{name: "ruined data", scenario: "data-lost", cluster: "systemd", runbook: "ssh-restore.sh", flags: "--arg " + backup + " --input yes"},
	{name: "interrupted", scenario: "quorum-lost", cluster: "systemd", runbook: "ssh-restore.sh", flags: "--arg " + backup + " --input yes --interrupt 7:power"},
	{name: "survivor's snapshot", scenario: "quorum-lost", cluster: "systemd", runbook: "fresh-snapshot.sh"},
	{name: "survivor's data", scenario: "quorum-lost", cluster: "systemd", runbook: "force-new-cluster.sh"},
	{name: "one of five lost", scenario: "member-lost", cluster: "systemd", runbook: replaceLost, flags: "--members 5"},
	{name: "Python", scenario: "quorum-lost", cluster: "systemd", runbook: "python-restore.py", flags: "--arg " + backup + " --input yes"},
	{name: "page with marks", scenario: "quorum-lost", cluster: "systemd", runbook: "restore-with-marks.md"},
	{name: "clients fenced", scenario: "quorum-lost", cluster: "systemd", runbook: "fence-clients.sh"},
	{name: "no user namespace", scenario: "quorum-lost", cluster: "systemd", runbook: "fresh-snapshot.sh", flags: "--no-user-namespace"},
	{name: "tools from the image", scenario: "data-lost", cluster: "kubeadm", runbook: "image-tools.sh", flags: "--members 1 --on m1"},
	{name: "crictl", scenario: "quorum-lost", cluster: "kubeadm", runbook: "kubeadm-crictl.sh"},

	{name: "TLS and addresses", scenario: "quorum-lost", cluster: "tls", runbook: "restore.sh"},
	{name: "configuration file", scenario: "data-lost", cluster: "config-file", runbook: "restore.py"},
	{name: "Dockerfile", scenario: "quorum-lost", cluster: "dockerfile", runbook: "restore.sh"},
	{name: "kubeadm's own files", scenario: "quorum-lost", cluster: "kubeadm-tls", runbook: "restore.sh", flags: "--on each"},

	{name: "forgotten chown", scenario: "quorum-lost", cluster: "systemd", runbook: "forgotten-chown.sh", flags: "--on each", catches: "procedure-completed", says: "permission denied"},
	{name: "forgotten enable", scenario: "quorum-lost", cluster: "systemd", runbook: "forgotten-enable.sh", flags: "--on each", catches: "manifests-sound", says: "not enabled"},
	{name: "stopped kubelet", scenario: "quorum-lost", cluster: "kubeadm", runbook: "kubeadm-stops-kubelet.sh", catches: "every-member-serves"},
	{name: "parked controllers", scenario: "quorum-lost", cluster: "kubeadm", runbook: "kubeadm-parks-controllers.sh", catches: "components-running", says: "kube-scheduler on m3 stopped"},
	{name: "client key removed", scenario: "quorum-lost", cluster: "kubeadm-tls", runbook: "../../runbooks/real/removes-client-key.sh", flags: "--on each",
		catches: "backup-job-works", says: "healthcheck-client.key: no such file"},
	{name: "only a restart", scenario: "member-corrupt", cluster: "systemd", runbook: "restart-m3.sh", catches: "replicas-agree", says: "m3 has"},
	{name: "lost member ignored", scenario: "member-lost", cluster: "systemd", runbook: "do-nothing.sh", catches: "every-member-serves", says: "m3"},
	{name: "lost quorum ignored", scenario: "quorum-lost", cluster: "kubeadm", runbook: "do-nothing.sh", catches: "every-member-serves", says: "no quorum"},

	{name: "partition", scenario: "etcd-partition-minority", cluster: "systemd"},
	{name: "power cut", scenario: "etcd-power-cut", cluster: "systemd"},
}

func casesOf(drills ...realDrill) (cases []drillCase) {
	for _, c := range drills {
		cases = append(cases, c.asCase())
	}
	return cases
}

func (c realDrill) asCase() drillCase {
	return drillCase{kind: "real", name: c.name, scenario: named(c.scenario), on: []place{onRealHosts}, run: c.run, expect: c.expect}
}

func (c realDrill) run(ctx SpecContext, _ place) reports.Report {
	report := drillAsUser(ctx, c.arguments()...)
	expectAged(report)
	return report
}

func (c realDrill) expect(report reports.Report) {
	Expect(report.RealHosts).NotTo(BeEmpty())
	if c.catches == "" {
		expectHeld(report)
		Expect(report.Diagnosis).To(ContainSubstring(c.says))
		expectSettingsOfAllRestarted(report)
		expectNoLuck(report)
		return
	}
	expectVerdict(report, harness.Violated)
	expectFinding(report, c.catches, harness.Violated, c.detail)
	if c.place != "" {
		Expect(report.Cause).To(HaveField("Place", c.place), "%s", explain(report))
	}
	if c.cause != "" {
		Expect(report.Cause).To(Or(HaveField("Text", ContainSubstring(c.cause)), HaveField("Remedy", ContainSubstring(c.cause))), "%s", explain(report))
	}
	if c.only {
		Expect(report.Findings).NotTo(ContainElement(And(HaveField("Kind", harness.Promise), HaveField("Verdict", harness.Violated), HaveField("Check", Not(Equal(c.catches))))))
	}
	if c.skips != "" {
		expectFinding(report, c.skips, harness.Inconclusive, "")
	}
	Expect(report.Diagnosis+"\n"+findingOf(report, c.catches).Detail).To(ContainSubstring(c.says), "%s", explain(report))
}

// expectSettingsOfAllRestarted fails if a setting that takes effect at a restart could have passed unseen on some host.
func expectSettingsOfAllRestarted(report reports.Report) {
	GinkgoHelper()
	ev := evidenceOf(GinkgoT(), report)
	if slices.ContainsFunc(ev.Trials, func(t harness.TrialRecord) bool { return len(t.Restarts) > 0 }) {
		Expect(ev.Settings.Restarted.Members).To(HaveLen(len(ev.Settings.After.Members)))
	}
}

// arguments returns the words after `firedrill run`. It skips the spec if this machine lacks what the drill needs.
func (c realDrill) arguments() []string {
	cluster, runbook := c.cluster, realRunbook(c.runbook)
	if !slices.Contains([]string{"systemd", "kubeadm", "docker"}, cluster) {
		cluster = filepath.Join(fixtures, "clusters", cluster)
		if c.added != "" {
			cluster = copyWith(cluster, c.added)
		}
		runbook = filepath.Join(cluster, c.runbook)
	}
	args := []string{c.scenario, "--cluster", cluster, "--base-image", debian.BaseImage(GinkgoT()), "--preload-keys", "200"}
	if c.runbook != "" {
		args = append(args, "--runbook", runbook)
	}
	if c.etcd34 {
		args = append(args, "--etcd-bin", debian.Etcd34(GinkgoT()))
	}
	return append(args, strings.Fields(c.flags)...)
}

// copyWith returns a copy of a directory, to whose files those of an archive are appended.
func copyWith(dir, archive string) string {
	copied := GinkgoT().TempDir()
	Expect(os.CopyFS(copied, os.DirFS(dir))).To(Succeed())
	for _, f := range txtar.Parse([]byte(archive)).Files {
		name := filepath.Join(copied, f.Name)
		old, _ := os.ReadFile(name) // it may be new
		Expect(os.MkdirAll(filepath.Dir(name), 0o755)).To(Succeed())
		Expect(os.WriteFile(name, append(old, f.Data...), 0o644)).To(Succeed())
	}
	return copied
}

// BenchmarkRealHosts compares quorum-lost on real hosts with etcd-snapshot-restore on containers, both without the
// recovery's own time. The ratio should be at most 1.5.
func BenchmarkRealHosts(b *testing.B) {
	rt, err := container.New(b.Context(), container.Options{BaseImage: debian.BaseImage(b)})
	if err != nil {
		b.Fatal(err)
	}
	plain, err := container.New(b.Context(), container.Options{})
	if err != nil {
		b.Fatal(err)
	}
	ours := func(rt harness.Runtime, s harness.Scenario, o drill.Options) float64 {
		o.Seed, o.Out = 1, b.TempDir()
		began := time.Now()
		report, err := drill.Run(b.Context(), rt, s, o)
		if err != nil || report.Verdict != harness.Held {
			b.Fatal(err, explain(report))
		}
		recovering := report.Moments[string(harness.ProcedureEnded)] - report.Moments[string(harness.ProcedureBegan)]
		return (time.Since(began) - time.Duration(recovering)*time.Millisecond).Seconds()
	}
	lost := named("quorum-lost")
	lost.Recover = recovery.Runbook{Path: realRunbook("ssh-restore.sh")}
	options := drill.Options{Cluster: "systemd", Runbook: drill.RunbookOptions{Args: []string{backup}, Input: []string{"yes"}}}
	for b.Loop() {
		var onReal, onContainers []float64
		for range 4 {
			onReal, onContainers = append(onReal, ours(rt, lost, options)), append(onContainers, ours(plain, named("etcd-snapshot-restore"), drill.Options{}))
		}
		b.Logf("seconds on real hosts: %.1f; on containers: %.1f", onReal, onContainers)
		with, without := statistics.Median(onReal[1:]), statistics.Median(onContainers[1:]) // the first drills build the images
		b.ReportMetric(with, "s-real-hosts")
		b.ReportMetric(without, "s-containers")
		b.ReportMetric(with/without, "ratio")
	}
}
