package scenarios_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
)

// starvationCases take the CPU from one host only, so that firedrill's own process notices nothing.
func starvationCases() []drillCase {
	s := named("member-lost")
	s.Recover = recovery.Runbook{Path: filepath.Join(fixtures, "..", "scenarios", "testdata", "starvation", "computes.sh")}
	return []drillCase{{
		kind: "starvation", name: "one host", scenario: s, on: []place{onRealHosts},
		run: func(ctx SpecContext, _ place) reports.Report { return drillWithStarvedHost(ctx, s, "m1") },
		expect: func(report reports.Report) {
			expectVerdict(report, harness.Inconclusive)
			expectFinding(report, "procedure-completed", harness.Inconclusive, "this machine was overloaded for")
			Expect(evidenceOf(GinkgoT(), report).Machine.BusyPeriods).To(ContainElement(HaveField("Host", "m1")))
		},
	}}
}

// drillWithStarvedHost limits a host's container to 3% of a CPU, from the runbook's start until the runbook gives up.
func drillWithStarvedHost(ctx SpecContext, s harness.Scenario, host string) reports.Report {
	rt, err := container.New(ctx, container.Options{BaseImage: debian.BaseImage(GinkgoT())})
	Expect(err).NotTo(HaveOccurred())
	out := runsDir()
	setQuota := func(microseconds string) {
		defer GinkgoRecover()
		dir, err := os.Readlink(filepath.Join(out, "latest"))
		Expect(err).NotTo(HaveOccurred())
		name := "firedrill-" + dir[strings.LastIndex(dir, "-")+1:] + "-" + host
		printed, err := exec.CommandContext(ctx, "docker", "update", "--cpu-period=100000", "--cpu-quota="+microseconds, name).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", printed)
	}
	progress := func(e harness.Event) {
		switch e.Text {
		case "the user's own runbook begins":
			setQuota("3000")
		case "gave up":
			setQuota("-1")
		}
	}
	report, err := drill.Run(ctx, rt, s, drill.Options{
		Cluster: "systemd", Seed: GinkgoRandomSeed(), Out: out, PreloadKeys: 200, Patience: 10 * time.Second, Progress: progress,
	})
	Expect(err).NotTo(HaveOccurred())
	return report
}
