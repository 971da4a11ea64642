//go:build linux

package preview_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestMain(m *testing.M) {
	embedded.Main(os.Args)
	if status, ran := agent.Main(os.Args); ran { // the container runtime starts this program to probe the engine
		os.Exit(status)
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func withoutEngine(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
}

// enter changes to a new directory with the built-in cluster in "cluster", and the files of an archive.
func enter(t *testing.T, archive string) {
	t.Chdir(t.TempDir())
	must(t, layout.Write("cluster", "systemd"))
	must(t, txtar.Write(txtar.Parse([]byte(archive)), "."))
}

// withVersion gives the nodes the built-in etcd, unless the cluster states a version.
func withVersion(c *layout.Cluster) *layout.Cluster {
	if c.EtcdVersion == "" {
		c.EtcdVersion = embedded.Version
	}
	return c
}

// warnings returns one line for each item of each warning.
func warnings(t *testing.T, images container.Options, cluster, file string, o runbook.Options) (text string) {
	t.Helper()
	c, err := layout.Load(cluster, 3, nil)
	must(t, err)
	rb, err := runbook.Load(file, c, o)
	must(t, err)
	rb.UseDocker(c)
	images.Inspect(t.Context(), c, func(found realhost.Images) {
		for _, w := range preview.Review(t.Context(), withVersion(c), rb, found).Warnings {
			for _, item := range w.Items {
				text += fmt.Sprintf("%s %s: %s\n", w.Problem, item.Name, strings.Join(item.Places, ", "))
			}
		}
	})
	return strings.ReplaceAll(text, " "+embedded.Version, "")
}

func TestCommandsGetNoWarning(t *testing.T) {
	withoutEngine(t)
	const commands = `etcdctl snapshot restore /srv/etcd-2024-01-31.db
pigz -d a.gz
vi /etc/default/etcd
systemctl stop ectd
docker run --rm etcd:v3.4.3 sh -c true
curl -f https://lb.example.org/health
`
	enter(t, "-- book/run.sh --\n"+commands+"-- book/run.md --\n~~~sh\n"+commands+"~~~\n"+
		"-- book/run.yml --\n- {hosts: etcd, tasks: [command: pigz -d a.gz, yum: {name: tar}]}\n"+
		"-- cluster/all/opt/save.sh --\n#!/bin/sh\n"+commands)
	must(t, os.WriteFile("cluster/cluster.yaml", []byte("backup-job: {script: /opt/save.sh, files: [/srv]}"), 0o600))

	for file, on := range map[string]string{"run.sh": "each", "run.md": "m1", "run.yml": ""} {
		if got := warnings(t, container.Options{}, "./cluster", "book/"+file, runbook.Options{On: on}); got != "" {
			t.Errorf("%s: got warnings, want none:\n%s", file, got)
		}
	}
}

func TestAMissingWorkdirGetsAWarning(t *testing.T) {
	withoutEngine(t)
	enter(t, "-- book/run.sh --\ntrue\n-- cluster/all/srv/kv/notes --\n")
	for _, tt := range []struct{ on, workdir, want string }{
		{"each", "/srv/kv", ""},
		{"each", "/srv/vk", "unless the image creates it, a host lacks the working directory /srv/vk: \n"},
		{"", "/srv/kv", "unless the image creates it, the workstation lacks the working directory /srv/kv: \n"},
	} {
		if got := warnings(t, container.Options{}, "./cluster", "book/run.sh", runbook.Options{On: tt.on, Workdir: tt.workdir}); got != tt.want {
			t.Errorf("--on %q --workdir %s: got %q, want %q", tt.on, tt.workdir, got, tt.want)
		}
	}
}

func TestSoundSamplesGetNoWarning(t *testing.T) {
	withoutEngine(t)
	for name, o := range map[string]runbook.Options{
		"ansible-restore.yml":           {},
		"careful-restore.sh":            {},
		"extract-deleted-keys.sh":       {Args: []string{"/var/backups/etcd/latest.db", "/app/", "ops@m1"}},
		"force-new-cluster.sh":          {},
		"free-disk-space.sh":            {},
		"fresh-snapshot.sh":             {},
		"kubeadm-crictl.sh":             {},
		"kubeadm-renew-certificates.sh": {On: "each"},
		"new-addresses.sh":              {},
		"python-restore.py":             {},
		"renew-certificates.sh":         {},
		"replace-member.md":             {Set: map[string]string{"BAD-SERVER": "m3"}},
		"restore-before-deletion.sh":    {},
		"restore-with-marks.md":         {},
		"ssh-restore.sh":                {Args: []string{"/var/backups/etcd/latest.db"}},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := "systemd"
			if strings.HasPrefix(name, "kubeadm") {
				cluster = "kubeadm"
			}
			if got := warnings(t, container.Options{}, cluster, "../../../../fixtures/runbooks/real/"+name, o); got != "" {
				t.Errorf("got warnings, want none:\n%s", got)
			}
		})
	}
}

func TestAnOlderEtcdLacksOtherFlags(t *testing.T) {
	needs.Declare(t, needs.Slow)
	older := container.Options{EtcdBin: debian.Etcd34(t)}
	withoutEngine(t)
	enter(t, `-- book/run.sh --
true
-- old/a/etc/systemd/system/etcd.service --
[Service]
ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd --enable-v2 --feature-gates=InitialCorruptCheck=true
`)
	want := "the drill runs etcd 3.4.23, but your nodes run: \n" + // warnings omits the embedded version
		"the cluster cannot start, because etcd 3.4.23 lacks --feature-gates: a/etc/systemd/system/etcd.service:2\n"
	if got := warnings(t, older, "./old", "book/run.sh", runbook.Options{}); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestTheProposedCommandHasNoPartOfAPassword(t *testing.T) {
	enter(t, "-- page.md --\n```sh\netcdctl member list\n```\n")
	c, err := layout.Load("cluster", 3, nil)
	must(t, err)
	rb, err := runbook.Load("page.md", c, runbook.Options{})
	must(t, err)
	for _, tt := range []struct {
		typed []string
		want  string
	}{
		{[]string{"--set", `"PW=it's open"`, "--strict"}, "--set 'PW=FILL_IN' --strict"},
		{[]string{"--env", `'ETCDCTL_USER=root:a "b'`, "--env", "'STARS=***'"}, "--env 'ETCDCTL_USER=root:FILL_IN' --env 'STARS=***'"},
		{[]string{"--arg", "--password", "--arg", "open", "--arg", "m1"}, "--arg --password --arg FILL_IN --arg m1"},
		{[]string{"--set", "'ID=$(cat id)'"}, "--set 'ID=$(cat id)'"},
	} {
		if got := preview.Command(rb, tt.typed, nil, func(string) bool { return false }); got != tt.want {
			t.Errorf("got %s, want %s", got, tt.want)
		}
	}
}
