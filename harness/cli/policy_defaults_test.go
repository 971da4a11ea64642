package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/reports"
)

const weeklySweep = "policy --cluster ./weekly --on m1 --runbook runbooks/restore.sh --sizes 1MiB --repeat 3 "

// writeWeeklyCluster writes a cluster with one member and a weekly cron file. job is the beginning of its backup-job.
func writeWeeklyCluster(t *testing.T, job string) {
	writeInput(t, "weekly/cluster.yaml", "backup-job: {"+job+", files: [/var/backups/etcd]}\n")
	writeInput(t, "weekly/m1/etc/cron.d/backup", "0 3 * * 0 root /usr/local/sbin/backup\n")
	writeInput(t, "weekly/m1/usr/local/sbin/backup", "#!/bin/sh\n/usr/local/bin/etcdctl snapshot save /var/backups/etcd/latest.db\n")
	writeInput(t, "weekly/m1/etc/systemd/system/etcd.service", `[Service]
ExecStart=/usr/local/bin/etcd --name m1 --data-dir /var/lib/etcd --initial-cluster m1=http://m1:2380 \
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://m1:2380 \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://m1:2379
[Install]
WantedBy=multi-user.target
`)
}

func TestPolicyTakesMembersAndIntervalFromTheCluster(t *testing.T) {
	cronJob, err := filepath.Abs("../../fixtures/clusters/cronjob")
	if err != nil {
		t.Fatal(err)
	}
	p := newPlanApp(t)
	writeWeeklyCluster(t, "cron: /etc/cron.d/backup")
	p.call(weeklySweep+"--dry-run --interval 1h", exitHeld, "members 1", "warning: the interval is 1 h, but", "90 shortens the interval to 40 s")
	p.call(weeklySweep+"--dry-run", exitHeld, "interval 168h", "12 s in the drills")

	writeWeeklyCluster(t, "script: /usr/local/sbin/backup")
	p.call(weeklySweep, exitBroke, "no schedule was found", "--interval 24h")
	p.call(weeklySweep+"--interval 1h --time-scale 3600", exitHeld)

	ofCronJob := "policy --dry-run --sizes 1MiB --runbook runbooks/restore.sh --cluster " + cronJob
	p.call(ofCronJob, exitBroke, "--kubernetes")
	p.call(ofCronJob+" --kubernetes", exitHeld, "the backup job cronjob/", "members 1")
}

func TestApplicationsLengthenTheIntervalOfTheDrills(t *testing.T) {
	p := newPlanApp(t)
	writeWeeklyCluster(t, "cron: /etc/cron.d/backup")
	writeInput(t, "weekly/cluster.yaml", fileText(t, "weekly/cluster.yaml")+"\napplications: {shop: {prefix: /shop/, host: m1, check: hostname}}\n")
	p.call(weeklySweep+"--dry-run", exitHeld, "interval 168h", "40 s in the drills")
}

func TestIntervalThatContradictsTheJobCannotPass(t *testing.T) {
	p := newPlanApp(t)
	writeWeeklyCluster(t, "cron: /etc/cron.d/backup")
	p.report = func(_ int, r *reports.Report) error {
		week := (7 * 24 * time.Hour).Milliseconds()
		r.BackupSchedule = &reports.BackupSchedule{Lines: []string{"0 3 * * 0"}, Interval: week, RarestInterval: week}
		return nil
	}

	p.call(weeklySweep+"--interval 1h --rpo 2h --time-scale 600 --out wrong", exitViolated, "0 3 * * 0")
	p.same("the measured runs", len(stored(t, "wrong").Runs), "3")
	p.call("policy --resume wrong", exitViolated)

	p.call(weeklySweep+"--rpo 2h --out tight", exitViolated)
	p.call(weeklySweep+"--rpo 8d --out right", exitHeld)
	writeInput(t, "weekly/m1/etc/cron.d/backup", "0 3 * * * root /usr/local/sbin/backup\n")
	p.call("policy --resume right", exitHeld)
}

func TestPolicyMeasuresTheUsersSnapshot(t *testing.T) {
	p := newPlanApp(t)
	backup := fileText(t, "sample-backup.db")
	writeInput(t, "nightly/monday.db", backup)
	p.call("policy --preload-from nightly --out own", exitHeld, "monday.db")
	if o := p.jobs[0].Options; o.PreloadFrom != "nightly/monday.db" || o.PreloadInfo != nil {
		t.Errorf("got the snapshot %q with the description %v, want the chosen file, treated as the user's data", o.PreloadFrom, o.PreloadInfo)
	}
	p.same("the size", int(stored(t, "own").Sweep.Sizes[0]), fmt.Sprint(len(backup)))
	p.call(strings.TrimPrefix(p.jobs[0].Options.Rerun, "firedrill ")+" --dry-run", exitHeld)

	p.during = func(context.Context) { writeInput(t, "nightly/monday.db", "replaced") }
	p.call("policy --preload-from nightly --out changed", exitBroke, "has changed since the sweep began")
	p.call("policy --resume own", exitHeld)
}

func TestSweepOfAPlanIsResumedWithItsValues(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "firedrill.yaml", `cluster: ./cluster
policy: {interval: 24h}
disasters:
  quorum-lost:
    runbook: runbooks/restore.sh
    arg: ["{survivor}", "two\nlines"]
    env: [CUSTOMER=marmalade]
    input: periwinkle
`)
	p.interrupt(t, "--sizes 1MiB --victim m1,m2 --out s")
	expectTexts(t, p.stderr.String(), "--resume s --plan firedrill.yaml resumes")

	p.call("policy --resume s --plan firedrill.yaml", exitHeld)
	p.expectRunbookGot(t, "CUSTOMER=marmalade")
	p.same("the arguments", p.jobs[0].Options.Runbook.Args, "[m3 two\nlines]")
}
