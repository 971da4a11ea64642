package scenarios_test

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gexec"

	"github.com/etcd-firedrill/firedrill/fixtures/runbooks"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// command is the binary itself: a runbook finds it on its PATH, and a drill that a
// user starts is a process of its own. It is linked once for all processes of the suite,
// and beside no drill.
var command string

var _ = SynchronizedBeforeSuite(func() []byte {
	path, err := gexec.BuildWithEnvironment("github.com/etcd-firedrill/firedrill/cmd/firedrill", []string{"CGO_ENABLED=0"}, "-ldflags=-s -w")
	Expect(err).NotTo(HaveOccurred())
	return []byte(path)
}, func(path []byte) { command = string(path) })

var _ = SynchronizedAfterSuite(func() {}, gexec.CleanupBuildArtifacts)

// tearDown is how long a drill that is told to end may take before it is killed.
const tearDown = 90 * time.Second

// drillBy runs a scenario by a runbook, as a user does, and returns the report and
// the exit code.
func drillBy(ctx SpecContext, rt place, r runbooks.Runbook) (reports.Report, int) {
	GinkgoHelper()
	rt.must(ctx) // or skip
	rt.mustSupport(named(r.Scenario))
	file, err := r.Write(filepath.Join(GinkgoT().TempDir(), "runbooks"))
	Expect(err).NotTo(HaveOccurred())
	return drillAsUser(ctx, r.Scenario, "--runbook", file, "--runtime", rt.name)
}

// drillAsUser runs `firedrill run` with these arguments, and returns the report and the exit code.
func drillAsUser(ctx SpecContext, args ...string) (reports.Report, int) {
	GinkgoHelper()
	args = append([]string{"run", "--json", "--out", runsDir()}, args...)
	var code int
	report := seen(func() (report reports.Report) {
		cmd := exec.CommandContext(ctx, command, args...)
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		cmd.WaitDelay = tearDown
		var out bytes.Buffer
		cmd.Stdout, cmd.Stderr = &out, GinkgoWriter
		err := cmd.Run()
		Expect(ctx.Err()).NotTo(HaveOccurred())
		Expect(cmd.ProcessState).NotTo(BeNil(), "%v", err)
		Expect(json.Unmarshal(out.Bytes(), &report)).To(Succeed(), "%s", out.String())
		code = cmd.ProcessState.ExitCode()
		return report
	})
	return report, code
}

var _ = Describe("runbook", func() {
	for _, rt := range runtimes() {
		for _, r := range runbooks.All() {
			if rt.name == "container" && !slices.Contains(onContainers, r.Name) {
				continue
			}
			It(r.Name+" recovers "+r.Scenario+" on the "+rt.name+" runtime", labels("runbook", r.Name, rt, named(r.Scenario)), func(ctx SpecContext) {
				report, code := drillBy(ctx, rt, r)
				Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
				Expect(code).To(Equal(0))
			}, SpecTimeout(specDeadline))
		}
		for _, r := range runbooks.Broken() {
			if rt.name == "container" {
				continue // what catches them does not depend on where hosts come from
			}
			It(r.Name+" is caught by "+r.Catches+" on the "+rt.name+" runtime", labels("runbook", r.Name, rt, named(r.Scenario)), Label("control"), func(ctx SpecContext) {
				report, code := drillBy(ctx, rt, r)
				Expect(report.Verdict).To(Equal(harness.Violated), "%s", explain(report))
				Expect(verdictOf(report, r.Catches)).To(Equal(harness.Violated), "%s", explain(report))
				Expect(verdictOf(report, "procedure-completed")).To(Equal(harness.Held), "it went through to its end: %s", explain(report))
				Expect(code).To(Equal(1))
				expectCause(r.Name, report)
			}, SpecTimeout(specDeadline), begins(r.Name))
		}
	}
})

// onContainers are the runbooks that run on containers too: one that rebuilds from a
// survivor, one that restores on new hosts, and the slips that are about what a container
// does in its own way: what it mounts, what goes on on it, and how it is powered off.
var onContainers = []string{"kubeadm", "rke", "copy-kept-beside-the-manifest", "data-dir-without-a-volume", "stops-etcd-later-on-the-host", "powers-a-host-off-later"}

// One slip each, or one liberty, in a runbook that works.
var _ = Describe("slip", func() {
	for _, rt := range runtimes() {
		for _, r := range runbooks.Slips() {
			if rt.name == "container" && !slices.Contains(onContainers, r.Name) {
				continue
			}
			It(r.Name+" in "+r.File+" on the "+rt.name+" runtime", labels("runbook", r.Name, rt, named(r.Scenario)), Label("slip"), func(ctx SpecContext) {
				report, _ := drillBy(ctx, rt, r)
				drill, check := harness.Held, harness.Violated
				if r.Unseen {
					check = harness.Inconclusive
				}
				if r.Catches != "" && !r.Hazard {
					drill = check
				}
				Expect(report.Verdict).To(Equal(drill), "%s", explain(report))
				expectCause(r.Name, report)
				for _, f := range report.Findings {
					if f.Check == r.Catches {
						Expect(f.Verdict).To(Equal(check), "%s", explain(report))
						Expect(f.Detail).To(ContainSubstring(r.Says))
					}
				}
			}, SpecTimeout(specDeadline), begins(r.Name))
		}
	}
})

func verdictOf(report reports.Report, check string) harness.Verdict {
	for _, f := range report.Findings {
		if f.Check == check {
			return f.Verdict
		}
	}
	return harness.Inconclusive
}
