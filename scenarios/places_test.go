package scenarios_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/required"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// The hosts run this very binary: as their agent, as etcd, as its tools.
func TestMain(m *testing.M) {
	if cli.RunHostProgram(os.Args) {
		return
	}
	forgetDefaults()
	os.Exit(m.Run())
}

// forgetDefaults removes the caller's FIREDRILL_ variables, because they set the defaults of flags. Those of the tests stay.
func forgetDefaults() {
	ofTests := []string{"FIREDRILL_REQUIRE", "FIREDRILL_PAGES", "FIREDRILL_TEST_RUNS", "FIREDRILL_BENCH", binaryVariable, needs.Variable}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		if strings.HasPrefix(name, "FIREDRILL_") && !slices.Contains(ofTests, name) {
			_ = os.Unsetenv(name) // it fails only for an invalid name
		}
	}
}

// place is a kind of host. Its name is a label.
type place struct {
	name     string
	supports func(harness.Faultable) error
	open     func(context.Context) (harness.Runtime, error)
}

// errNoEngine: containers cannot be had here.
var errNoEngine = errors.New("no Docker engine answers")

var (
	onProcesses  = place{"process", process.Supports, func(context.Context) (harness.Runtime, error) { return process.New(process.Options{}) }}
	onContainers = place{"container", container.Supports, openContainers}
	onRealHosts  = place{"real-hosts", container.Supports, openContainers}
)

func openContainers(ctx context.Context) (harness.Runtime, error) {
	if !required.Is(required.Container) {
		if _, err := container.Available(ctx); err != nil {
			return nil, fmt.Errorf("%w: %w", errNoEngine, err)
		}
	}
	return container.New(ctx, container.Options{})
}

// plainHosts returns the processes, and the containers too if they matter.
func plainHosts(containers bool) []place {
	if containers {
		return []place{onProcesses, onContainers}
	}
	return []place{onProcesses}
}

// must opens the runtime for a spec. Where no Docker engine answers, container
// specs are skipped by name and reason, unless FIREDRILL_REQUIRE=container says
// that this is a failure.
func (p place) must(ctx context.Context) harness.Runtime {
	GinkgoHelper()
	rt, err := p.open(ctx)
	if errors.Is(err, errNoEngine) {
		skipFor(errNoEngine.Error(), "install Docker, and add your user to the group docker", err)
	}
	Expect(err).NotTo(HaveOccurred())
	return rt
}

// skipWithoutProcesses skips a spec if this machine cannot run processes as hosts, unless they are required.
func skipWithoutProcesses() {
	if _, err := process.New(process.Options{}); err != nil && !required.Is(needs.RequiredProcesses) {
		_, remedy := hint.Cut(err.Error())
		skipFor("processes cannot be hosts here", remedy, err)
	}
}

// skipFor skips a spec. The summary of the shards has only the last line of the message, so that has the problem and its remedy.
func skipFor(problem, remedy string, cause error) {
	Skip(fmt.Sprintf("%v\n%s: %s", cause, problem, remedy))
}

// mustSupport skips a spec whose faults this machine cannot inject, unless they are required.
func (p place) mustSupport(s harness.Scenario) {
	if err := p.supports(harness.NeededBy(s.Break...)); err != nil && !required.Is(required.Faults) {
		Skip(err.Error())
	}
}

// mustFor opens the runtime for a benchmark, and skips it likewise.
func (p place) mustFor(b *testing.B) harness.Runtime {
	b.Helper()
	rt, err := p.open(b.Context())
	if errors.Is(err, errNoEngine) {
		b.Skip(err.Error())
	}
	if err != nil {
		b.Fatal(err)
	}
	return rt
}
