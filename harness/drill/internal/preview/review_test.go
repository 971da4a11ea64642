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

func TestWarningsNameTheLine(t *testing.T) {
	withoutEngine(t)
	for name, file := range map[string]string{"script": "run.sh", "sound": "run.sh", "traps": "run.sh", "dockerfile": "run.sh", "playbook": "run.yml"} {
		t.Run(name, func(t *testing.T) {
			archive, err := os.ReadFile("testdata/" + name + ".txtar")
			must(t, err)
			enter(t, string(archive))
			want, err := os.ReadFile("want")
			must(t, err)
			if got := warnings(t, container.Options{}, "./cluster", "book/"+file, runbook.Options{}); got != string(want) {
				t.Errorf("got:\n%swant:\n%s", got, want)
			}
		})
	}
}

func TestHintSaysWhereToAddAProgram(t *testing.T) {
	withoutEngine(t)
	enter(t, "-- book/run.sh --\npigz -d a.gz\n")
	for _, test := range []struct{ cluster, on, want string }{
		{cluster: "systemd", want: "--base-image"},
		{cluster: "./cluster", want: "workstation/Dockerfile"},
		{cluster: "./cluster", on: "m1", want: "all/usr/local/bin"},
	} {
		c, err := layout.Load(test.cluster, 3, nil)
		must(t, err)
		rb, err := runbook.Load("book/run.sh", c, runbook.Options{On: test.on})
		must(t, err)
		container.Options{}.Inspect(t.Context(), c, func(found realhost.Images) {
			got := preview.Review(t.Context(), withVersion(c), rb, found).Warnings
			if len(got) != 1 || !strings.Contains(got[0].Hint, test.want) {
				t.Errorf("%s, on %q: got %+v, want one warning whose hint has %q", test.cluster, test.on, got, test.want)
			}
		})
	}
}

func TestSkippedTagsGetNoWarning(t *testing.T) {
	withoutEngine(t)
	enter(t, `-- book/run.yml --
- {hosts: etcd, tags: [apps], tasks: [command: helm list]}
- hosts: etcd
  roles: [{role: fetch, tags: "early, download"}]
  tasks:
    - {block: [command: dnf upgrade], tags: os}
    - {command: lzop -d a.lzo, tags: restore}
-- book/roles/fetch/tasks/main.yml --
- command: aws s3 ls
`)
	o := runbook.Options{Args: []string{"--skip-tags=apps,download", "--skip-tags", "os"}}
	if got, want := warnings(t, container.Options{}, "./cluster", "book/run.yml", o), "the hosts lack lzop: run.yml:6\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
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

func TestOlderEtcdLacksOtherCommands(t *testing.T) {
	needs.Declare(t, needs.Slow)
	older := container.Options{EtcdBin: debian.Etcd34(t)}
	withoutEngine(t)
	enter(t, `-- book/run.sh --
etcdctl --endpoints m1:2379 snapshot restore a.db --data-dir new --bump-revision 5
etcdutl snapshot status a.db
etcdctl downgrade enable 3.5
etcd --enable-v2 --feature-gates=InitialCorruptCheck=true
ETCDCTL_API=2 etcdctl cluster-health
`)
	want := "the drill runs etcd 3.4.23, but your nodes run: \n" + // warnings omits the embedded version
		"etcd 3.4.23 lacks `etcdctl snapshot restore --bump-revision`: run.sh:1\n" +
		"etcd 3.4.23 lacks `etcdutl`: use etcdctl: run.sh:2\n" +
		"etcd 3.4.23 lacks `etcdctl downgrade`: run.sh:3\n" +
		"etcd 3.4.23 lacks `etcd --feature-gates`: run.sh:4\n"
	if got := warnings(t, older, "systemd", "book/run.sh", runbook.Options{On: "m1"}); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestRealHostsImagesAnswerADryRun(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	images := container.Options{BaseImage: debian.BaseImage(t)}
	enter(t, `-- cluster/Dockerfile --
ARG BASE
FROM $BASE
RUN for name in ctl; do ln -s /bin/true /usr/bin/kube$name; done
-- book/wrong-import.yml --
- import_playbook: sound.yaml
-- book/collection.yml --
- hosts: etcd
  tasks:
    - community.general.ini_file: {path: a.ini}
-- book/sound.yml --
- hosts: "{{ groups.etcd[0] }}"
  tasks:
    - shell: kubectl get nodes; kubeadm reset
`)
	c, err := layout.Load("./cluster", 3, nil)
	must(t, err)
	runtime, err := container.New(t.Context(), images)
	must(t, err)
	_, err = runtime.ForRealHosts(t.Context(), c)
	must(t, err)
	for name, want := range map[string]string{
		"wrong-import.yml": "Ansible's syntax check fails: Unable to retrieve file contents: could not find sound.yaml: wrong-import.yml:1\n",
		"collection.yml":   "Ansible's syntax check fails: couldn't resolve module/action 'community.general.ini_file': collection.yml:3\n",
		"sound.yml":        "the hosts lack kubeadm: sound.yml:3\n",
	} {
		if got := warnings(t, images, "./cluster", "book/"+name, runbook.Options{}); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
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
