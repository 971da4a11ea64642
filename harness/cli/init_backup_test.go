package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestInitSuppliesABackupJob(t *testing.T) {
	p := newPlanApp(t)
	p.call("cluster new ours/nodes", exitHeld)
	const settings = "hosts: {m2: {ssh-login: {user: admin, port: 2222}}} # no final newline"
	writeInput(t, "ours/nodes/cluster.yaml", settings)

	const install = "runbooks/install-backup.sh ./nodes"
	p.call("init ours --cluster ours/nodes", exitHeld, "Your nodes do NOT have it yet", install, "firedrill help install-the-backup-job")
	if strings.Contains(p.stderr.String(), "may contain secrets") {
		t.Errorf("got a warning about the job's own files, want none:\n%s", p.stderr.String())
	}
	expectTexts(t, fileText(t, "ours/nodes/cluster.yaml"), settings, "starter: true")
	expectTexts(t, fileText(t, "ours/nodes/m2/opt/etcd-backup/facts.bash"), "host='m2'", "/etc/default/etcd", "etcdutl='/usr/local/bin/etcdutl'")
	expectTexts(t, fileText(t, "ours/runbooks/README.md"), "./restore.sh --check", "~/etcd-backup.key")
	expectTexts(t, fileText(t, "ours/runbooks/backup.conf"), "destination=")
	expectTexts(t, fileText(t, "ours/runbooks/install-backup.sh"), "lib/load.bash")

	p.call("test quorum-lost --plan ours/firedrill.yaml", exitHeld)
	last := p.jobs[len(p.jobs)-1].Options
	p.same("the runbook of the last drill", filepath.Base(last.RunbookName), "restore.sh")
	p.same("its victims", last.Victims, "[all]")
}

func TestInitSaysWhereTheBackupJobGetsItsPassword(t *testing.T) {
	p := newPlanApp(t)
	p.call("cluster new ours/nodes", exitHeld)
	writeInput(t, "ours/nodes/cluster.yaml", "auth: password\npasswords: {root: made-up}\n")
	p.call("init ours --cluster ours/nodes", exitHeld, "write ETCDCTL_USER=NAME:PASSWORD into /etc/etcd-backup.env")
}

func TestOnlyAPlanWithTheStarterJobDrillsAnEmptyReplacement(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for cluster, want := range map[string]string{"./nodes": "[booted new empty] [yes yes]", "systemd": "[booted new] [yes]"} {
		t.Run(cluster, func(t *testing.T) {
			p := newPlanApp(t)
			p.call("cluster new ours/nodes", exitHeld)
			t.Chdir("ours")
			p.call("init --cluster "+cluster, exitHeld)
			p.call("test member-lost --victim m2", exitHeld)
			var kinds []harness.Replacement
			for _, j := range p.jobs {
				kinds = append(kinds, j.Options.Replacement)
			}
			p.same("the replacements and the answers", fmt.Sprint(kinds, p.jobs[0].Options.Runbook.Input), want)
		})
	}
}

func TestInitSaysThatTheKeysOfOtherHostsAreNotSaved(t *testing.T) {
	needs.Declare(t, needs.CPU)
	const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
	for host, want := range map[string]string{
		"cp1": "does not save the keys of the API servers on cp1",
		"":    "If Kubernetes has API servers on other hosts",
		"m1":  "",
	} {
		t.Run(host, func(t *testing.T) {
			p := newPlanApp(t)
			p.call("cluster new ours/nodes", exitHeld)
			writeInput(t, "ours/nodes/cluster.yaml", "")
			if host == "cp1" {
				writeInput(t, "ours/nodes/cluster.yaml", "hosts: {cp1: {etcd: false}}\n")
			}
			if host != "" {
				writeInput(t, "ours/nodes/"+host+manifest, "kind: Pod\nspec: {containers: [{name: api, command: [kube-apiserver]}]}\n")
			}
			p.call("init ours --cluster ours/nodes", exitHeld)
			for _, text := range []string{p.stderr.String(), fileText(t, "ours/runbooks/README.md")} {
				if !strings.Contains(text, want) || (want == "" && strings.Contains(text, "API servers")) {
					t.Errorf("got %s\nwant the warning %q", text, want)
				}
			}
		})
	}
}

func TestAnOldEtcdGetsTheBackupJob(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for version, scripts := range map[string]string{
		"3.4.23": "free-quota.sh install-backup.sh replace-member.sh",
		"3.5.1":  "install-backup.sh replace-member.sh",
		"3.4.10": "install-backup.sh",
	} {
		t.Run(version, func(t *testing.T) {
			p := newPlanApp(t)
			p.call("cluster new ours/nodes", exitHeld)
			t.Chdir("ours")
			writeInput(t, "nodes/cluster.yaml", "etcd-version: "+version+"\n")
			p.call("init --cluster ./nodes", exitHeld, "Your nodes do NOT have it yet", "3.5.10 or later")
			if version != "3.5.1" { // which has two reasons
				p.same("the mentions of an upgrade", strings.Count(p.stderr.String(), "upgrade to"), "1")
			}
			written, _ := filepath.Glob("runbooks/*.sh") // the pattern is valid
			p.same("the scripts", strings.ReplaceAll(strings.Join(written, " "), "runbooks/", ""), scripts)
			expectTexts(t, fileText(t, "runbooks/facts.bash"), "hosts=(m1 m2 m3)")
			if version != "3.4.10" { // its plan needs a runbook of the user's
				p.call("status", exitInconclusive)
			}
		})
	}
}

func TestInitLeavesAClusterAlone(t *testing.T) {
	p := newPlanApp(t)
	for _, c := range []struct {
		dir, file, content, want string
		code                     int
	}{
		{"named", "nodes/cluster.yaml", "backup: /srv/etcd.db", "names your own backups", exitHeld},
		{"proposed", "nodes/.imported.json", `{"version": 1, "proposed_jobs": ["a"]}`, "seem to have one", exitHeld},
		{"script", "nodes/m1/etc/cron.daily/save", "etcdctl snapshot save /srv/etcd.db\n", "seem to have one", exitHeld},
		{"unit", "nodes/m1/usr/lib/systemd/system/etcd-backup.timer", "[Timer]\n", "m1 already has", exitHeld},
		{"flow", "nodes/cluster.yaml", "{ssh-user: ops}", "no key can be appended", exitHeld},
		{"refused", "runbooks/restore.sh", "ours", "nothing was written", exitBroke},
		{"shared/plan", "../nodes/cluster.yaml", "", "outside the plan's directory", exitHeld},
	} {
		top, _, _ := strings.Cut(c.dir, "/")
		cluster := top + "/nodes"
		p.call("cluster new "+cluster, exitHeld)
		writeInput(t, filepath.Join(c.dir, c.file), c.content)

		before := checksumOfCluster(t, cluster)
		p.call("init "+c.dir+" --cluster "+cluster, c.code, c.want)
		p.same("the checksum of "+cluster, checksumOfCluster(t, cluster), before)
	}
	expectTexts(t, fileText(t, "named/runbooks/README.md"), "Backups are in `/srv/`")
}

func TestFailedInitMentionsTheAddedJob(t *testing.T) {
	p := newPlanApp(t)
	p.call("cluster new ours/nodes", exitHeld)
	if err := os.Symlink("absent", "ours/.github"); err != nil {
		t.Fatal(err)
	}
	p.call("init ours --cluster ours/nodes", exitBroke, "a backup job was already added to ours/nodes and its cluster.yaml")

	if err := os.Remove("ours/.github"); err != nil {
		t.Fatal(err)
	}
	p.call("init ours --cluster ours/nodes", exitHeld, "already has the starter backup job")
	expectTexts(t, fileText(t, "ours/firedrill.yaml"), "victim: all")
}

func checksumOfCluster(t *testing.T, dir string) string {
	t.Helper()
	sum, _, err := layout.Checksums(nil, dir)
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

func TestInitKeepsAnExistingReadme(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "ours/runbooks/README.md", "ours")
	p.call("init ours --cluster systemd", exitHeld, "no backup job was added, because systemd is a built-in cluster")
	p.same("the README", fileText(t, "ours/runbooks/README.md"), "ours")
}

func TestReadyNeedsTheStarterJobOnTheNodes(t *testing.T) {
	s := newReadyApp(t)
	s.must(os.Mkdir("other", 0o755))
	s.must(os.Rename("cluster", "other/cluster"))
	s.call("init other --cluster other/cluster", exitHeld)
	s.must(os.Rename("other/cluster", "cluster"))
	s.must(os.RemoveAll("other"))

	s.call("test", exitHeld)
	s.call("status", exitInconclusive, "the backup job was not seen on the nodes", "next: firedrill cluster diff")

	diff := results.Diff{Time: s.now, Cluster: "cluster", Verdict: results.DiffUnchanged, Checksum: checksumOfCluster(t, "./cluster")}
	s.must(results.SaveDiff(defaultRunsDir, diff))
	s.call("status", exitHeld)

	diff.Verdict, diff.StarterJobWorks = results.DiffChanged, true
	diff.Differences = []results.DiffFinding{{Text: "the database has outgrown the tested size"}}
	s.must(results.SaveDiff(defaultRunsDir, diff))
	s.call("status", exitViolated, "has outgrown")
	if output := s.stdout.String(); strings.Contains(output, "the backup job was not seen") {
		t.Errorf("got this status, want only the size:\n%s", output)
	}
}
