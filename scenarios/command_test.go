package scenarios_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gexec"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// binaryVariable names the program to test. fixtures/internal/shards sets it, so that no program is linked beside a drill.
const binaryVariable = "FIREDRILL_TEST_BINARY"

// command returns the path of firedrill itself: a runbook finds it on its PATH, and a drill that a user starts is a process of
// its own.
var command = sync.OnceValue(func() string {
	if path := os.Getenv(binaryVariable); path != "" {
		return path
	}
	path, err := gexec.BuildWithEnvironment("github.com/etcd-firedrill/firedrill/cmd/firedrill", []string{"CGO_ENABLED=0"}, "-ldflags=-s -w")
	Expect(err).NotTo(HaveOccurred())
	return path
})

var _ = AfterSuite(gexec.CleanupBuildArtifacts)

// tearDown is how long a drill that is told to end may take before it is killed.
const tearDown = 90 * time.Second

// exitCodes has the command's exit code for each verdict.
var exitCodes = map[harness.Verdict]int{harness.Held: 0, harness.Violated: 1, harness.Inconclusive: 2}

// drillAsUser runs `firedrill run` with these arguments, and returns its last report. It fails unless the exit code and the
// stored evidence agree with that.
func drillAsUser(ctx SpecContext, args ...string) reports.Report {
	GinkgoHelper()
	return reportOfCommand(ctx, "run", args...)
}

// reportOfCommand calls a subcommand of firedrill that runs a drill, and returns the report.
func reportOfCommand(ctx SpecContext, subcommand string, args ...string) reports.Report {
	GinkgoHelper()
	args = append([]string{subcommand, "--json", "--verbose", "--out", runsDir()}, args...)
	return seen(func() (report reports.Report) {
		cmd := commandOf(ctx, args...)
		var out bytes.Buffer
		cmd.Stdout, cmd.Stderr = &out, GinkgoWriter
		err := cmd.Run()
		Expect(ctx.Err()).NotTo(HaveOccurred())
		Expect(cmd.ProcessState).NotTo(BeNil(), "%v", err)
		lines := bytes.Split(bytes.TrimSpace(out.Bytes()), []byte("\n"))
		Expect(json.Unmarshal(lines[len(lines)-1], &report)).To(Succeed(), "%s", out.String())
		if report.Occurrence != harness.SecondTime {
			Expect(lines).To(HaveLen(1))
		}
		Expect(cmd.ProcessState.ExitCode()).To(Equal(exitCodes[report.Verdict]), "%s", explain(report))
		Expect(drill.Rejudge(report.Directory)).To(And(HaveField("Verdict", report.Verdict), HaveField("Complication", report.Complication)))
		return report
	})
}

// commandOf returns a call of firedrill, which may tear its hosts down when the spec ends.
func commandOf(ctx SpecContext, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, command(), args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = tearDown
	return cmd
}
