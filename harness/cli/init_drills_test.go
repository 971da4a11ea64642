package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

func TestANewPlanVariesVictimsAndReplacements(t *testing.T) {
	p := newPlanApp(t)
	p.call("test", exitHeld)

	var got []string
	for _, j := range p.jobs {
		o := j.Options
		got = append(got, strings.TrimSpace(fmt.Sprintf("%s %v %s%s", j.Scenario.Name, o.Victims, o.Replacement, o.Complication)))
	}
	want := []string{
		"data-lost [m1 m2 m3]", "data-lost [m1 m2 m3] backup-damaged",
		"quorum-lost [m1 m3] prepared", "quorum-lost [m1 m3] booted", "quorum-lost [m1 m3] none",
		"member-lost [m1] booted", "member-lost [m2] booted", "member-lost [m3] booted",
		"member-lost [m1] new", "member-lost [m2] new", "member-lost [m3] new",
		"member-corrupt [m2]", "member-unstartable [m3]", "quota-exceeded [m1 m2 m3]", "prefix-deleted [m1 m2 m3]",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("drills (- want, + got):\n%s", diff)
	}
	p.same("the number of drills", batch.Count(p.jobs), "16")
}

func TestANewPlanOmitsWhatADrillRefuses(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "single/db-1/etc/systemd/system/etcd.service", `[Service]
ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd --quota-backend-bytes=-1
[Install]
WantedBy=multi-user.target
`)
	p.call("init plan --cluster single", exitHeld, "quota-exceeded cannot be drilled", `does not test quorum-lost with the replacement "none"`)

	plan := fileText(t, "plan/firedrill.yaml")
	expectTexts(t, plan, "replacement: [prepared, booted]", `"none" is NOT COVERED: the only host`, "quota-exceeded is NOT COVERED: etcd on db-1 has no quota")
	p.same("whether a split brain is accepted", strings.Contains(plan, "no-split-brain"), "false")
	p.call("test --plan plan/firedrill.yaml", exitHeld)
}

func TestANewPlanDoesNotBootMembersThatWouldEndTheLossOfQuorum(t *testing.T) {
	sample, err := filepath.Abs("../../fixtures/clusters/tls")
	if err != nil {
		t.Fatal(err)
	}
	p := newPlanApp(t)
	p.call("init plan --cluster "+sample, exitHeld, `does not test quorum-lost with the replacement "booted"`)
	expectTexts(t, fileText(t, "plan/firedrill.yaml"), "replacement: [prepared, none]", "replacement: [booted, new]")
}

func TestANewPlanAcceptsALostBackupJobOnlyIfADrillLosesIt(t *testing.T) {
	for hosts, want := range map[string]string{"m3": "[backup-job-remains no-split-brain]", "all": "[no-split-brain]"} {
		t.Run(hosts, func(t *testing.T) {
			p := newPlanApp(t)
			writeInput(t, "cluster/cluster.yaml", "backup-job: {cron: /etc/cron.d/backup, files: [/srv/backups]}\n")
			writeInput(t, "cluster/"+hosts+"/etc/cron.d/backup", "0 * * * * root etcdctl snapshot save /srv/backups/etcd.db\n")
			p.call("init plan --cluster cluster", exitHeld)
			p.same("whether init warns", strings.Contains(p.stderr.String(), "backup-job-remains"), fmt.Sprint(hosts == "m3"))

			p.call("test quorum-lost --replacement none --plan plan/firedrill.yaml", exitHeld)
			p.same("the accepted hazards", p.jobs[0].Options.AcceptedHazards, want)
		})
	}
}

func TestANewPlanKeepsTheReplacementOfTheCluster(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "cluster/cluster.yaml", "replacement: none\n")
	p.call("init plan --cluster cluster", exitHeld, "member-lost cannot be drilled")

	p.call("test quorum-lost --plan plan/firedrill.yaml", exitHeld)
	p.same("the plan's replacement", p.jobs[0].Options.Replacement, "")
	p.same("the accepted hazards", p.jobs[0].Options.AcceptedHazards, "[no-split-brain]")
}

func TestASurpriseVariesAVictimThatTheRunbookIsGiven(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "runbooks/ours.sh", "#!/bin/sh\ntrue\n")
	for _, c := range []struct {
		top, arg, flags string
		varies          bool
	}{
		{"victim: each", "{victim}", "", true},
		{"victim: each", "{victim}", "--victim m2", false},
		{"victim: each", "{victim}", "member-corrupt", false},
		{"victim: each", "m2", "", false},
		{"", "{victim}", "", false},
	} {
		const plan = "cluster: systemd\n%s\ndisasters: {member-corrupt: {runbook: runbooks/ours.sh, victim: m2, arg: %q}}"
		writeInput(t, planfile.Name, fmt.Sprintf(plan, c.top, c.arg))

		varies := false
		for seed := 1; seed <= 3; seed++ {
			p.call(fmt.Sprintf("gameday --plan firedrill.yaml --seed %d %s", seed, c.flags), exitHeld)
			varies = varies || p.jobs[0].Options.Victims[0] != "m2"
		}
		if varies != c.varies {
			t.Errorf("%+v: got varies = %t", c, varies)
		}
	}
}

func TestANewPlanRollsBackADeletion(t *testing.T) {
	p := newPlanApp(t)
	p.call("test prefix-deleted", exitHeld)
	j := p.jobs[0]
	o := j.Options
	p.same("the drill", []any{o.RunbookName, o.Runbook.Args, o.Runbook.Input, o.Strict},
		"[runbooks/restore.sh [--roll-back {backup-before-deletion}] [discard yes] true]")
	if err := drill.Validate(j.Scenario, o); err != nil {
		t.Error(err)
	}

	p.call("test data-lost", exitHeld)
	const want = "{backup-before-deletion} in --arg has no value, because the scenario deletes no keys"
	if err := drill.Validate(p.jobs[0].Scenario, o); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("with the arguments in data-lost, got the error %v, want %q", err, want)
	}
}

func TestANewPlanDoesNotDestroyEveryNodeOfPatroni(t *testing.T) {
	for host, isDrilled := range map[string]bool{"db-1": false, "pg-1": true} {
		t.Run(host, func(t *testing.T) {
			p := newPlanApp(t)
			writeInput(t, "plan/c/db-1/etc/systemd/system/etcd.service", "[Service]\nExecStart=/usr/bin/etcd --data-dir /var/lib/etcd\n[Install]\nWantedBy=multi-user.target\n")
			writeInput(t, "plan/c/"+host+"/etc/patroni/config.yml", "{scope: orders, name: a, etcd3: {host: db-1}}\n")
			writeInput(t, "plan/c/cluster.yaml", "hosts: {db-1: {}}\nunits: [patroni]\n")
			if isDrilled {
				writeInput(t, "plan/c/cluster.yaml", "hosts: {db-1: {}, pg-1: {units: [patroni]}}\n")
			}
			p.call("init plan --cluster plan/c", exitHeld)

			plan := fileText(t, "plan/firedrill.yaml")
			p.same("whether the plan destroys every host", strings.Contains(plan, "victim: all "), fmt.Sprint(isDrilled))
			p.same("whether it says why not", strings.Contains(plan, "The loss of every host is NOT COVERED"), fmt.Sprint(!isDrilled))
		})
	}
}
