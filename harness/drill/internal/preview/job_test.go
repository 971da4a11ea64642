//go:build linux

package preview_test

import (
	"os"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestAMissingEnvironmentFileOfTheJobIsNamed(t *testing.T) {
	withoutEngine(t)
	enter(t, `-- book/run.sh --
true
-- cluster/m2/etc/systemd/system/save.timer --
[Timer]
-- cluster/m2/etc/systemd/system/save.service --
[Service]
EnvironmentFile=/etc/%N.env
EnvironmentFile=-/etc/optional
EnvironmentFile=/etc/copied
ExecStart=true
-- cluster/m2/etc/copied --
`)
	must(t, os.WriteFile("cluster/cluster.yaml", []byte("backup-job: {timer: save, files: [/srv]}"), 0o600))

	const want = "the cluster directory lacks the backup job's EnvironmentFile /etc/save.env: cluster/m2/etc/systemd/system/save.service:2\n"
	if got := warnings(t, container.Options{}, "./cluster", "book/run.sh", runbook.Options{}); got != want {
		t.Errorf("got %q, want %q", got, want)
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
