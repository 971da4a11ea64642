package scenarios_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
)

func TestLiveDrillHasNoDataRace(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Alone, needs.Slow)
	g := NewWithT(t)

	// The hosts run the same slow program as their etcd, so the traffic is light.
	run := exec.CommandContext(t.Context(), buildWithRaceDetector(t, ""), "run", "etcd-snapshot-restore", "--runtime", "process",
		"--rate", "20", "--preload-keys", "100", "--out", t.TempDir())
	output, err := run.CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), "%s", output)
	g.Expect(string(output)).NotTo(ContainSubstring("DATA RACE"))
}

// This covers what a single drill on processes lacks: system containers, the recording of a runbook, and a batch.
func TestLivePlanHasNoDataRace(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Alone, needs.Slow)
	g := NewWithT(t)
	base := debian.BaseImage(t)

	// The containers get an ordinary build, because syscall.AllThreadsSyscall, which drops the agent's capabilities, fails with cgo.
	ordinary := buildCommand(t, "..")
	program := buildWithRaceDetector(t, "-X github.com/etcd-firedrill/firedrill/harness/container.ownExecutable="+ordinary)

	dir := t.TempDir()
	mustSucceed(t, exec.CommandContext(t.Context(), program, "init", dir))
	run := exec.CommandContext(t.Context(), program, "test", "member-corrupt", "prefix-deleted", "--base-image", base)
	run.Dir = dir
	output, err := run.CombinedOutput()
	g.Expect(string(output)).NotTo(ContainSubstring("DATA RACE"), "%s", output)

	// The detector may slow a drill so much that it is inconclusive, which is exit code 2. Its runbook must have run, though.
	g.Expect(run.ProcessState.ExitCode()).To(BeElementOf(0, 2), "%v\n%s", err, output)
	files, err := filepath.Glob(filepath.Join(dir, "firedrill-runs", "[0-9]*", "evidence.json")) // without the link "latest"
	g.Expect(files, err).To(HaveLen(2))
	for _, file := range files {
		text, err := os.ReadFile(file)
		g.Expect(err).NotTo(HaveOccurred())
		var evidence harness.Evidence
		g.Expect(json.Unmarshal(text, &evidence)).To(Succeed())
		g.Expect(evidence.Marks).To(HaveKey(harness.ProcedureEnded), "%s", output)
	}
}

// buildWithRaceDetector returns the path of the program. The detector requires cgo, and the hosts have no C library, so the
// library is linked in.
func buildWithRaceDetector(t *testing.T, ldflags string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "firedrill")
	build := exec.CommandContext(t.Context(), "go", "build", "-race", "-tags=netgo,osusergo",
		"-ldflags=-w -linkmode=external -extldflags=-static "+ldflags, "-o", program, "../cmd/firedrill")
	build.Env = append(os.Environ(), "CGO_ENABLED=1")
	output, err := build.CombinedOutput()
	NewWithT(t).Expect(err).NotTo(HaveOccurred(), "this build needs a C compiler and a static C library:\n%s", output)
	return program
}
