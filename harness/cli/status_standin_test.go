package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// oneMember is /etc/default/etcd of a cluster with one member.
const oneMember = `ETCD_NAME=m1
ETCD_DATA_DIR=/var/lib/etcd
ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://m1:2380
ETCD_ADVERTISE_CLIENT_URLS=http://m1:2379
ETCD_INITIAL_CLUSTER=m1=http://m1:2380
`

// The results that lead to the advice are imitated. The drill that follows it is real.
func TestRealHostsReachReadyWithTheManualsStandInJob(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	baseImage := debian.BaseImage(t)
	dockerHost := os.Getenv("DOCKER_HOST")
	_, section, _ := strings.Cut(fileText(t, "../../cmd/firedrill/manual/02-plan.md"), "### Resolve differences from production")
	blocks := regexp.MustCompile("(?s)```\\w+\n(.*?)```").FindAllStringSubmatch(section, 2)
	script, settings := blocks[0][1], blocks[1][1]

	s := newReadyApp(t)
	for _, dir := range []string{"cluster/m2", "cluster/m3", "runbooks/restore.sh", "runbooks/restore.conf", defaultRunsDir} {
		s.must(os.RemoveAll(dir))
	}
	writeInput(t, "cluster/m1/etc/default/etcd", oneMember)
	s.call("runbook new data-lost runbooks/restore.sh --cluster ./cluster", exitHeld)
	s.edit("restore.sh", "restore.sh\n    arg: ['{backup}']\n    input: ['yes']")
	s.edit("rto: 5m", "base-image: "+baseImage)
	s.change = func(r *reports.Report) { r.Verdict = harness.Held }
	s.call("test", exitHeld)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Packed = "gzip" })
	s.expectDifference("your backup is packed (gzip)", "name a script")

	const scriptFile = "cluster/all/usr/local/sbin/drill-backup"
	writeInput(t, scriptFile, script)
	s.must(os.Chmod(scriptFile, 0o755))
	writeInput(t, "cluster/cluster.yaml", settings)
	t.Setenv("DOCKER_HOST", dockerHost)
	wantOutput(t, `restore\.sh`, []string{"runbook", "update"})
	wantOutput(t, `data-lost`, []string{"test"})
	wantOutput(t, `^READY: 1 of 1`, []string{"status"})
}
