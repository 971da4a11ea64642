//go:build linux

package preview_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// enterTeams changes to a copy of the teams' inputs, with the files of an archive.
func enterTeams(t *testing.T, archive string) {
	withoutEngine(t)
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("../../../../scenarios/testdata/teams")))
	must(t, txtar.Write(txtar.Parse([]byte(archive)), dir))
	t.Chdir(dir)
}

// dryRun returns the obstacles, the summary, the warnings and the proposed flags as text.
func dryRun(t *testing.T, cluster, file string, o runbook.Options) (text string) {
	t.Helper()
	c, err := layout.Load(cluster, 0, nil)
	if obstacles, ok := errors.AsType[*layout.Obstacles](err); ok && obstacles.AllowsDryRun() {
		text = err.Error() + "\n"
		c = obstacles.Cluster
	} else {
		must(t, err)
	}
	rb, err := runbook.Load(file, c, o)
	if err != nil {
		return err.Error()
	}

	rb.UseDocker(c)
	container.Options{}.Inspect(t.Context(), c, func(found realhost.Images) {
		review := preview.Review(t.Context(), withVersion(c), rb, found)
		text += fmt.Sprintln(review.Summary, review.Unchecked, review.Proposal)
		for _, w := range review.Warnings {
			text += fmt.Sprintf("<%s> %s %v; %s\n", w.Kind, w.Problem, w.Items, w.Hint)
		}
	})
	return text
}

// expectParts checks that a text has each part, and none of those that begin with "!".
func expectParts(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if text, isUnwanted := strings.CutPrefix(part, "!"); strings.Contains(got, text) == isUnwanted {
			t.Errorf("got:\n%s\nwant %q", got, part)
		}
	}
}

func TestDryRunsOfTheTeamsRunbooks(t *testing.T) {
	enterTeams(t, `-- stack/app-1/srv/kv/site.env --
A=1
-- book/sources.md --
~~~sh
. ./site.env
~~~
-- book/save.sh --
#!/bin/sh
docker exec kv etcdctl snapshot save "/saved/$(date +%s%N).db"
-- stack/app-1/srv/kv/sources.sh --
. ./site.env # installed
-- edited/sources.sh --
. ./site.env # installed
-- edited/site.env --
A=2
-- book/dated.md --
~~~sh
etcdutl snapshot restore /srv/kv/saved/etcd-2024-01-31.db
etcdutl snapshot restore <FILE>
~~~
-- book/bare.md --
~~~
systemctl stop etcd
pigz -d a.gz
~~~
-- book/tabs.mdx --
<Tabs>
    <Tab title="a">
    {/* firedrill: on=app-1 */}
    ~~~sh
    pigz -d a.gz
    ~~~
    </Tab>
</Tabs>
-- book/page.rst --
Restore
`)
	type options = runbook.Options
	const on = "app-1"
	for _, c := range []struct {
		file string
		o    options
		want []string
	}{
		{"stack/app-1/srv/kv/bin/restore.sh", options{}, []string{"a script on the workstation"}},
		{"stack/app-1/srv/kv/bin/restore.sh", options{On: on}, []string{"a script on app-1", "installed at [/srv/kv/bin/restore.sh]"}},
		{"book/save.sh", options{On: on}, []string{"installed at [/srv/kv/bin/save.sh]"}},
		{"book/save.sh", options{On: on, Root: "book"}, []string{"!installed at"}},
		{"edited/sources.sh", options{On: on}, []string{"a script", "!installed at"}},
		{"typed-in-project.md", options{}, []string{"{on app-1} {workdir /srv/kv}"}},
		{"typed-in-project.md", options{On: on, Env: []string{"COMPOSE_FILE=/srv/kv/prod.yml"}}, []string{"{workdir /srv/kv}"}},
		{"typed-in-project.md", options{On: on, Workdir: "/srv/kv"}, []string{"!{workdir"}},
		{"typed-in-project.md", options{On: on, Workdir: "/srv/vk"}, []string{"{workdir /srv/kv}"}},
		{"typed-in-project.md", options{Workdir: "../x"}, []string{"is not a directory inside"}},
		{"book/sources.md", options{On: on}, []string{"{workdir /srv/kv}"}},
		{"takes-a-path.sh", options{On: on, Args: []string{"{backup}"}}, []string{"a script"}},
		{"takes-a-path.sh", options{Args: []string{"{victim-ip}"}}, []string{"unknown placeholder {victim-ip}"}},
		{"book/dated.md", options{On: on}, []string{"{set FILE={backup}}", "{set /srv/kv/saved/etcd-2024-01-31.db={backup}}"}},
		{"book/bare.md", options{}, []string{"bare-blocks"}},
		{"page.mdx", options{On: on}, []string{"page.mdx: 1 block on app-1"}},
		{"book/tabs.mdx", options{}, []string{"1 block on app-1"}},
		{"book/page.rst", options{}, []string{"only Markdown is supported"}},
	} {
		t.Run(c.file, func(t *testing.T) { expectParts(t, dryRun(t, "./stack", c.file, c.o), c.want...) })
	}
}

func TestWhereAnInstalledScriptStarts(t *testing.T) {
	const (
		node   = "-- stack/app-1/srv/ops/"
		script = "run.sh --\n. ./$STAGE.env\nfor s in steps/*.sh; do . $s; done\n"
	)
	for _, c := range []struct{ name, on, files, want string }{
		{"same step", "app-1", "-- repo/steps/1.sh --\na\n" + node + "steps/1.sh --\na\n", "/srv/ops"},
		{"new step", "app-1", "-- repo/steps/1.sh --\na\n", runbook.Dir},
		{"removed step", "app-1", node + "steps/1.sh --\na\n", runbook.Dir},
		{"computed name", "app-1", "-- repo/a.env --\nA=2\n" + node + "a.env --\nA=1\n", runbook.Dir},
		{"named by a variable", "app-1", "-- repo/prod.conf --\na\n", runbook.Dir},
		{"workstation", "", "-- stack/workstation/usr/local/bin/" + script, runbook.Dir},
	} {
		t.Run(c.name, func(t *testing.T) {
			enterTeams(t, "-- repo/"+script+node+script+c.files)
			cluster, err := layout.Load("./stack", 0, nil)
			must(t, err)
			rb, err := runbook.Load("repo/run.sh", cluster, runbook.Options{On: c.on, Env: []string{"CONF=prod.conf"}})
			must(t, err)
			if got := rb.WorkdirOn(c.on); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestOnWarnsIfItMovesTheLinesOfAPrompt(t *testing.T) {
	enterTeams(t, "")
	const warning = "--on also overrides the host for commands whose prompt shows [{`m1`"
	for on, want := range map[string]string{"": warning, "m3": warning, "m1": "!" + warning} {
		expectParts(t, dryRun(t, "systemd", "two-places.md", runbook.Options{On: on}), want)
	}
}

func TestOneDryRunListsEveryObstacle(t *testing.T) {
	enterTeams(t, "-- book/run.sh --\ntrue\n")
	expectParts(t, dryRun(t, "./flat-tls", "takes-a-path.sh", runbook.Options{On: "db-1"}),
		"kv.yml:4: clients use", "under the key client-transport-security", "log-outputs must be a list [db-1/etc/kv.yml:6]")

	must(t, os.WriteFile("flat-tls/cluster.yaml", []byte("backup-job: {script: /opt/absent, files: [/srv/b]}\n"), 0o600))
	must(t, os.WriteFile("flat-tls/db-1/etc/kv.yml", []byte(`data-dir: /var
force-new-cluster: true
listen-client-urls: http://db-1:2379
advertise-client-urls: http://db-1:2379
quota-backend-bytes: 8GB
election-timeout: 200
log-outputs: [made.log]
peer-transport-security: {auto-tls: "no"}
`), 0o600))
	expectParts(t, dryRun(t, "./flat-tls", "book/run.sh", runbook.Options{}),
		"3 configuration problems", "a system directory", "force-new-cluster is not supported in a drill", "/opt/absent is not among",
		"expected IP in URL for binding (http://db-1:2379) [db-1/etc/kv.yml:3]", "kv.yml:5]", "kv.yml:6]", "kv.yml:8]")
	if _, err := os.Stat("made.log"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v for the log of the configuration, want that etcd has not created it", err)
	}
}

func TestDryRunNamesTheChangesToACronJob(t *testing.T) {
	enterTeams(t, "")
	must(t, layout.Write("nodes", "kubeadm"))
	must(t, os.WriteFile("nodes/cluster.yaml", []byte("backup-job: {cronjob: [job.yaml], files: [s3://backups/etcd]}\n"), 0o600))
	const job = `apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: "@daily"
  jobTemplate:
    spec:
      activeDeadlineSeconds: 1
      backoffLimit: 9
      template:
        spec:
          containers:
            - name: save
              image: example.org/save
              resources: {limits: {memory: 8Mi}}
`
	for more, credentials := range map[string]string{
		"": "supplies credentials",
		"              env: [{name: AWS_ACCESS_KEY_ID, value: made-up}]\n": "!supplies credentials",
	} {
		must(t, os.WriteFile("nodes/job.yaml", []byte(job+more), 0o600))
		expectParts(t, dryRun(t, "./nodes", "calls-installed.sh", runbook.Options{}), credentials,
			"activeDeadlineSeconds [nodes/job.yaml:8]", "resources.limits.memory [nodes/job.yaml:15]", "overrides schedule and backoffLimit")
	}
}
