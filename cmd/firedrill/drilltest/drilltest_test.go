package drilltest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/drilltest"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// recordingT keeps the message of Fatalf, and does not fail the test.
type recordingT struct {
	testing.TB
	failure string
}

func (r *recordingT) Fatalf(format string, args ...any) {
	r.failure = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

// failureOf returns the message with which a drill fails its test, or "".
func failureOf(t *testing.T, s harness.Scenario, o drill.Options) string {
	recording := &recordingT{TB: t}
	var running sync.WaitGroup
	running.Go(func() { drilltest.Run(t.Context(), recording, s, o) })
	running.Wait()
	return recording.failure
}

func writeScript(t *testing.T, name, commands string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	NewWithT(t).Expect(os.WriteFile(path, []byte("#!/bin/bash\n"+commands+"\n"), 0o700)).To(Succeed())
	return path
}

func TestRunRefusesARunbookOnThisMachine(t *testing.T) {
	g := NewWithT(t)
	script := writeScript(t, "restore.sh", `touch "$0.called"`)
	g.Expect(failureOf(t, drilltest.Scenario(t, "data-lost", script), drill.Options{})).To(MatchRegexp(`(?s)would run on this machine.*AllowUnsafeRunbook`))
	g.Expect(script + ".called").NotTo(BeAnExistingFile())
}

// ownCheck has the name of a built-in check, which would be evaluated in its place.
type ownCheck struct{ check.NoAlarms }

func TestRunRefusesTheCallersOwnCheck(t *testing.T) {
	own := []harness.Check{ownCheck{}}
	for _, change := range []func(*harness.Scenario){
		func(s *harness.Scenario) { s.Premises = own },
		func(s *harness.Scenario) { s.Promises = own },
		func(s *harness.Scenario) { s.Hazards = own },
	} {
		s := drilltest.Scenario(t, "etcd-snapshot-restore", "").Changed(change)
		NewWithT(t).Expect(failureOf(t, s, drill.Options{})).To(ContainSubstring(`the check "no-alarms" cannot be stored`))
	}
}

func TestAFailedDrillPrintsItsVerdictAndCause(t *testing.T) {
	needs.Declare(t, needs.Hosts)
	t.Setenv("FIREDRILL_RUNTIME", "process")
	s := drilltest.Scenario(t, "data-lost", writeScript(t, "restore.sh", "firedrill host exec m1 -- echo answer | tr a-z A-Z\nexit 7"))
	failure := failureOf(t, s, drill.Options{Members: 1, Rate: 40, Patience: time.Second, AllowUnsafeRunbook: true})
	for _, want := range []string{"FAILED data-lost", "status 7", "ANSWER", "evidence"} {
		NewWithT(t).Expect(strings.Join(strings.Fields(failure), " ")).To(ContainSubstring(want))
	}
}

func TestTheGuideShowsTheExample(t *testing.T) {
	g := NewWithT(t)
	source, err := os.ReadFile("ginkgo_test.go")
	g.Expect(err).NotTo(HaveOccurred())
	_, example, _ := strings.Cut(string(source), "\n)\n\n")
	g.Expect(os.ReadFile("../manual/14-go-tests.md")).To(ContainSubstring("```go\n" + example + "```"))
}
