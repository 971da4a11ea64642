package scenarios_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"

	"github.com/etcd-firedrill/firedrill/fixtures/runbooks"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// disasterCases are on a runtime's own hosts. realhosts_test.go has them on real ones.
func disasterCases() (cases []drillCase) {
	for _, c := range []struct{ disaster, runbook, catches string }{
		{"quorum-lost", "etcd.sh", "every-member-serves"},
		{"data-lost", "etcd.sh", "every-member-serves"},
		{"member-lost", "etcd-replace.sh", "survives-one-member-loss"},
		{"member-corrupt", "etcd-corrupt.sh", "replicas-agree"},
	} {
		cases = append(cases, byRunbook("disaster", runbooks.Runbook{Name: c.disaster, Scenario: c.disaster, File: c.runbook}), drillCase{
			kind: "disaster", name: c.disaster + " ignored", scenario: named(c.disaster), on: []place{onProcesses},
			run: func(ctx SpecContext, rt place) reports.Report {
				return drillBy(ctx, rt, c.disaster, realRunbook("do-nothing.sh"))
			},
			expect: func(report reports.Report) {
				expectVerdict(report, harness.Violated)
				expectFinding(report, c.catches, harness.Violated, "")
			},
		})
	}
	return cases
}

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
		{"etcd-space-quota", true, drill.Options{Cluster: "systemd"}, ""},
		{"etcd-space-quota", false, drill.Options{Cluster: "systemd"}, "documented procedure"},
		{"quota-exceeded", true, drill.Options{Members: 1, Cluster: "docker"}, ""},
		{"quota-exceeded", true, drill.Options{Maintenance: time.Second}, "--maintenance"},
		{"quota-exceeded", true, drill.Options{EtcdArgs: []string{"--quota-backend-bytes=-1"}}, "has no quota"},
		{"quota-exceeded", true, drill.Options{Cluster: "kubeadm", EtcdArgs: []string{"--quota-backend-bytes=-1"}}, "m1 has no quota"},
		{"quota-exceeded", true, drill.Options{ValueSize: 64 << 10}, "would fill the reduced quota"},
		{"member-unstartable", true, drill.Options{Members: 2}, "at least 3 members"},
		{"etcd-member-replace", true, drill.Options{Cluster: "systemd"}, "stay off"},
		{"dcos-1-install-failure", true, drill.Options{Cluster: "systemd"}, "while the cluster is created"},
	} {
		s := named(c.scenario)
		if c.runbook {
			s.Recover = recovery.Runbook{Path: realRunbook("do-nothing.sh")}
		}
		c.options.AllowUnsafeRunbook = true
		err := drill.Validate(s, c.options)
		if c.refusal == "" && err == nil {
			continue
		}
		if c.refusal == "" || !errors.Is(err, drill.ErrUnsuited) || !strings.Contains(err.Error(), c.refusal) || !strings.Contains(err.Error(), c.scenario) {
			t.Errorf("%s (runbook: %v) on %q: %v, want a refusal with %q", c.scenario, c.runbook, c.options.Cluster, err, c.refusal)
		}
	}
}
