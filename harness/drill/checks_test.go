package drill

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

var updateChecks = flag.Bool("update", false, "rewrite testdata/checks.txt")

// variant is one way to run a scenario.
type variant struct {
	name    string
	recover harness.Procedure // nil: the scenario's own
	options Options
}

func emptyRunbook(t *testing.T) recovery.Runbook {
	script := recovery.Runbook{Path: filepath.Join(t.TempDir(), "restore.sh")}
	if err := os.WriteFile(script.Path, []byte("#!/bin/sh\ntrue\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return script
}

func variants(t *testing.T) []variant {
	script := emptyRunbook(t)
	day := &GameDay{Open: func(context.Context, gameday.Exercise, string) error { return nil }}
	return []variant{
		{"as written", nil, Options{}},
		{"one member", nil, Options{Members: 1}},
		{"Kubernetes", nil, Options{Kubernetes: true}},
		{"a policy", nil, Options{Promises: []harness.Check{check.LossWithinPolicy{Interval: 1}}}},
		{"interrupted", nil, Options{Interrupt: harness.Interruption{Step: 1}}},
		{"interrupted, strict", nil, Options{Interrupt: harness.Interruption{Step: 1}, Strict: true}},
		{"a runbook", script, Options{AllowUnsafeRunbook: true}},
		{"a runbook on systemd", script, Options{Cluster: "systemd"}},
		{"a runbook on kubeadm", script, Options{Cluster: "kubeadm"}},
		{"a runbook on kubeadm, a full disk", script, Options{Cluster: "kubeadm", Complication: harness.HostDiskFull}},
		{"a team", recovery.Team{}, Options{GameDay: day}},
	}
}

func (v variant) plan(s harness.Scenario) (plan, error) {
	if v.recover != nil {
		s = s.Changed(func(s *harness.Scenario) { s.Recover = v.recover })
	}
	return newPlan(s, v.options)
}

// tableRows returns the checks of a scenario, with their parameters unless those are zero.
func tableRows(t *testing.T, title string, s harness.Scenario) string {
	rows := title + "\n"
	for i, list := range [][]harness.Check{s.Premises, s.Promises, s.Hazards} {
		rows += []string{"  premises:", "  promises:", "  hazards:"}[i]
		for _, c := range list {
			rows += " " + c.Name()
			if !reflect.ValueOf(c).IsZero() {
				params, err := json.Marshal(c)
				if err != nil {
					t.Fatal(err)
				}
				rows += string(params)
			}
		}
		rows += "\n"
	}
	return rows
}

func after(s harness.Scenario, o outcome) harness.Scenario {
	checksAfter(&s, o).assignTo(&s)
	return s
}

// The scenarios of the table differ in everything that the choice of checks reads.
var tableScenarios = []string{
	"etcd-snapshot-restore", "etcd-snapshot-restore-controllers-stopped", "etcd-partition-minority", "dcos-1-install-failure",
	"talos-quorum-restorable", "quorum-lost", "member-lost", "addresses-changed", "disk-full",
}

func TestChecksMatchTheGoldenTable(t *testing.T) {
	var table strings.Builder
	for _, s := range slices.Concat(scenarios.All(), scenarios.Disasters()) {
		if !slices.Contains(tableScenarios, s.Name) {
			continue
		}
		for _, v := range variants(t) {
			p, err := v.plan(s)
			if err != nil {
				fmt.Fprintf(&table, "%s, %s: refused\n", s.Name, v.name)
				continue
			}
			title := s.Name + ", " + v.name
			table.WriteString(tableRows(t, title, p.scenario))
			if p.complication != nil {
				table.WriteString(tableRows(t, title+", it stops", after(p.scenario, stoppedItself)))
				table.WriteString(tableRows(t, title+", it is stopped", after(p.scenario, wasStopped)))
			}
		}
	}
	const golden = "testdata/checks.txt"
	if *updateChecks {
		if err := os.WriteFile(golden, []byte(table.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), table.String()); diff != "" {
		t.Errorf("the checks differ from %s, which -update rewrites (-want +got):\n%s", golden, diff)
	}
}

func disaster(t *testing.T, name string) harness.Scenario {
	t.Helper()
	i := slices.IndexFunc(scenarios.Disasters(), func(s harness.Scenario) bool { return s.Name == name })
	if i < 0 {
		t.Fatalf("there is no disaster %s", name)
	}
	return scenarios.Disasters()[i]
}

func TestOutcomesChangeOneCheck(t *testing.T) {
	for _, tt := range []struct {
		disaster string
		outcome  outcome
		check    harness.Check
		want     int // how often the drill has the check afterwards
	}{
		{"quorum-lost", completedOnFullDisk, check.FaultsHealed{}, 1},
		{"disk-full", completedOnFullDisk, check.FaultsHealed{}, 1},
		{"quorum-lost", noMemberToSpare, check.SurvivesOneMemberLoss{}, 0},
		{"quorum-lost", machineTooBusy, check.MachineKeptUp{}, 1},
		{"quorum-lost", machinesLacked, check.DataStillThere{}, 1},
	} {
		before := disaster(t, tt.disaster)
		s := after(before, tt.outcome)
		all := slices.Concat(s.Premises, s.Promises, s.Hazards)
		others := without(all, tt.check)
		if got := len(all) - len(others); got != tt.want {
			t.Errorf("%s, outcome %d: got %s %d times, want %d", tt.disaster, tt.outcome, tt.check.Name(), got, tt.want)
		}
		if want := without(slices.Concat(before.Premises, before.Promises, before.Hazards), tt.check); !reflect.DeepEqual(others, want) {
			t.Errorf("%s, outcome %d: got the other checks %v, want %v", tt.disaster, tt.outcome, others, want)
		}
	}
}

func TestChecksSayWhyTheyAreLeftOut(t *testing.T) {
	s := disaster(t, "data-lost").Changed(func(s *harness.Scenario) { s.Recover = emptyRunbook(t) })
	got, err := Checks(s, Options{Cluster: "systemd", Members: 1, Complication: harness.BackupDamaged})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []reports.LeftOutCheck{
		{Name: "replicas-agree", Reason: "the cluster has 1 member"},
		{Name: "credentials-required", Reason: "the cluster does not use TLS"},
		{Name: "endpoints-complete", Reason: "with an interruption or a complication, hazards are checked only with --strict"},
	} {
		if !slices.Contains(got.LeftOut, want) || slices.Contains(slices.Concat(got.Promises, got.Hazards), want.Name) {
			t.Errorf("got %+v, want left out: %+v", got, want)
		}
	}
}
