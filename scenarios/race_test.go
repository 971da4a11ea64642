package scenarios_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// The race detector requires cgo, and the hosts have no C library, so this firedrill has the library linked in.
func TestLiveDrillHasNoDataRace(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Alone, needs.Slow)
	g := NewWithT(t)

	program := filepath.Join(t.TempDir(), "firedrill")
	build := exec.CommandContext(t.Context(), "go", "build", "-race", "-tags=netgo,osusergo",
		"-ldflags=-w -linkmode=external -extldflags=-static", "-o", program, "../cmd/firedrill")
	build.Env = append(os.Environ(), "CGO_ENABLED=1")
	output, err := build.CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), "this build needs a C compiler and a static C library:\n%s", output)

	// The hosts run the same slow program as their etcd, so the traffic is light.
	run := exec.CommandContext(t.Context(), program, "run", "etcd-snapshot-restore", "--runtime", "process",
		"--rate", "20", "--preload-keys", "100", "--out", t.TempDir())
	output, err = run.CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), "%s", output)
	g.Expect(string(output)).NotTo(ContainSubstring("DATA RACE"))
}
