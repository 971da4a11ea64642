//go:build linux

package preview_test

import (
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestTheJobGetsTheWarningsOfARunbook(t *testing.T) {
	withoutEngine(t)
	const (
		byCron  = "-- cluster/cluster.yaml --\nbackup-job: {cron: /etc/cron.d/save, files: [/srv]}\n-- cluster/m2/etc/cron.d/save --\n"
		byTimer = "-- cluster/cluster.yaml --\nbackup-job: {timer: save, files: [/srv]}\n-- cluster/m2/etc/systemd/system/save.timer --\n[Timer]\n" +
			"-- cluster/m2/etc/systemd/system/save.service --\n[Service]\n"
		byScript = "-- cluster/cluster.yaml --\nbackup-job: {script: /opt/save.sh kubectl, files: [/srv]}\n-- cluster/all/opt/save.sh --\n#!/bin/bash\n"
	)
	for name, c := range map[string]struct{ files, want string }{
		"a variable of cron":       {byCron + "TOOL=gsutil\n@daily root $TOOL ls\n", "the hosts lack gsutil: cluster/m2/etc/cron.d/save:2\n"},
		"a script behind a shell":  {byCron + "@daily root flock /run/a bash /opt/save.sh\n", "the hosts lack /opt/save.sh: cluster/m2/etc/cron.d/save:1\n"},
		"a script after cd":        {byCron + "@daily root cd /opt && ./save.sh\n", "the hosts lack /opt/save.sh: cluster/m2/etc/cron.d/save:1\n"},
		"a service":                {byTimer + "ExecStart=+/opt/save.sh\n", "the hosts lack /opt/save.sh: cluster/m2/etc/systemd/system/save.service:2\n"},
		"an argument":              {byScript + "\"$1\" get nodes\n", "the hosts lack kubectl: cluster/cluster.yaml:1\n"},
		"a sourced file":           {byScript + ". /etc/profile\n[ -f /etc/a ] && . /etc/a\n. /etc/save.env\n", "the hosts lack /etc/save.env: cluster/all/opt/save.sh:4\n"},
		"the runbook has its twin": {byScript + "etcdctl snapshot status a.db\n", "etcd lacks `etcdctl snapshot status`: use etcdutl: cluster/all/opt/save.sh:2\n"},
		"an environment file": {
			byTimer + "EnvironmentFile=/etc/%N.env\nEnvironmentFile=-/etc/optional\nEnvironmentFile=/etc/copied\nExecStart=true\n-- cluster/m2/etc/copied --\n",
			"the cluster directory lacks the backup job's EnvironmentFile /etc/save.env: cluster/m2/etc/systemd/system/save.service:2\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			enter(t, "-- book/run.sh --\netcdutl snapshot status a.db\n")
			must(t, os.Remove("cluster/cluster.yaml"))
			must(t, txtar.Write(txtar.Parse([]byte(c.files)), "."))
			if got := warnings(t, container.Options{}, "./cluster", "book/run.sh", runbook.Options{}); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestTheSampleJobGetsNoWarning(t *testing.T) {
	withoutEngine(t)
	const sample = "../../../../fixtures/clusters/backup-job"
	if got := warnings(t, container.Options{}, sample, sample+"/restore.sh", runbook.Options{}); got != "" {
		t.Errorf("got warnings, want none:\n%s", got)
	}
}

func TestMisplacedSettingsAreNamed(t *testing.T) {
	withoutEngine(t)
	for name, c := range map[string]struct{ text, want string }{
		"cluster/cluster.yml":     {"auth: password", "the drill does not read cluster/cluster.yml: \n"},
		"cluster/m1/Cluster.yaml": {"auth: password", "the drill does not read cluster/m1/Cluster.yaml: \n"},
		"book/cluster.yaml":       {"auth: password", "the drill does not read book/cluster.yaml: \n"},
		"cluster.yaml":            {"kind: Cluster", ""},
	} {
		t.Run(name, func(t *testing.T) {
			enter(t, "-- book/run.sh --\ntrue\n-- "+name+" --\n"+c.text)
			if got := warnings(t, container.Options{}, "./cluster", "book/run.sh", runbook.Options{}); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
