package scenarios_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/runbooks"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// The disasters on a runtime's own hosts. realhosts_test.go has them on real ones.
var _ = Describe("disaster", func() {
	rt := runtimes()[0]
	for _, c := range []struct{ disaster, runbook, catches string }{
		{"quorum-lost", "etcd.sh", "every-member-serves"},
		{"data-lost", "etcd.sh", "every-member-serves"},
		{"member-lost", "etcd-replace.sh", "survives-one-member-loss"},
		{"member-corrupt", "etcd-corrupt.sh", "replicas-agree"},
	} {
		It(c.disaster+" holds with "+c.runbook, labels("disaster", c.disaster, rt, named(c.disaster)), func(ctx SpecContext) {
			report, _ := drillBy(ctx, rt, runbooks.Runbook{Scenario: c.disaster, File: c.runbook})
			Expect(report.Verdict).To(Equal(harness.Held), "%s", explain(report))
		}, SpecTimeout(specDeadline))

		It(c.disaster+" is violated if the runbook does nothing", labels("disaster", c.disaster+" ignored", rt, named(c.disaster)), func(ctx SpecContext) {
			rt.must(ctx)
			report, _ := drillAsUser(ctx, c.disaster, "--runbook", realRunbook("do-nothing.sh"), "--runtime", rt.name)
			Expect(report.Verdict).To(Equal(harness.Violated), "%s", explain(report))
			Expect(verdictOf(report, c.catches)).To(Equal(harness.Violated), "%s", explain(report))
		}, SpecTimeout(specDeadline))
	}
})

func TestDisastersAreNotInTheCatalogue(t *testing.T) {
	for _, s := range scenarios.Disasters() {
		if slices.ContainsFunc(scenarios.All(), func(other harness.Scenario) bool { return other.Name == s.Name }) {
			t.Errorf("%s is in All", s.Name)
		}
	}
}

func TestUnsupportedDrillsAreRefusedWithAReason(t *testing.T) {
	for _, c := range []struct {
		scenario string
		runbook  bool
		options  drill.Options
		refusal  string // "": it runs
	}{
		{"quorum-lost", false, drill.Options{}, "--runbook"},
		{"quorum-lost", false, drill.Options{Cluster: "systemd"}, "--runbook"},
		{"quorum-lost", true, drill.Options{Members: 1}, ""},
		{"quorum-lost", true, drill.Options{Members: 5, Cluster: "kubeadm"}, ""},
		{"data-lost", true, drill.Options{Members: 1, Cluster: "systemd"}, ""},
		{"member-lost", true, drill.Options{Members: 2}, "at least 3 members"},
		{"member-corrupt", true, drill.Options{Members: 1, Cluster: "systemd"}, "at least 3 members"},
		{"quorum-lost", true, drill.Options{Cluster: "systemd", Kubernetes: true}, "--kubernetes"},
		{"etcd-partition-minority", false, drill.Options{Cluster: "systemd"}, ""},
		{"etcd-power-cut", false, drill.Options{Cluster: "kubeadm"}, ""},
		{"etcd-snapshot-restore", false, drill.Options{Cluster: "systemd"}, "documented procedure"},
		{"etcd-snapshot-restore", true, drill.Options{Cluster: "systemd"}, ""},
		{"etcd-snapshot-restore-auth", true, drill.Options{Cluster: "systemd"}, "certificates"},
		{"etcd-member-replace", true, drill.Options{Cluster: "systemd"}, "stay off"},
		{"dcos-1-install-failure", true, drill.Options{Cluster: "systemd"}, "while the cluster is created"},
	} {
		s := named(c.scenario)
		if c.runbook {
			s.Recover = recovery.Runbook{Path: realRunbook("do-nothing.sh")}
		}
		err := drill.Validate(s, c.options)
		if c.refusal == "" && err == nil {
			continue
		}
		if c.refusal == "" || !errors.Is(err, drill.ErrUnsuited) || !strings.Contains(err.Error(), c.refusal) || !strings.Contains(err.Error(), c.scenario) {
			t.Errorf("%s (runbook: %v) on %q: %v, want a refusal with %q", c.scenario, c.runbook, c.options.Cluster, err, c.refusal)
		}
	}
}
