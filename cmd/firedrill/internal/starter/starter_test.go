package starter

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

const (
	samples  = "../../../../fixtures/clusters/"
	unitFile = "HOST/etc/systemd/system/etcd.service"
	envFile  = "HOST/etc/etcd.env"
	peers    = "a=http://a:2380,b=http://b:2380,c=http://c:2380"
	env      = "ETCD_NAME=HOST\nETCD_DATA_DIR=/var/lib/etcd\nETCD_ADVERTISE_CLIENT_URLS=http://HOST:2379\n" +
		"ETCD_INITIAL_ADVERTISE_PEER_URLS=http://HOST:2380\nETCD_INITIAL_CLUSTER=" + peers + "\n"
	start = "EnvironmentFile=/etc/etcd.env\nExecStart=/usr/bin/etcd"
)

type files map[string]string

func unit(service string) string {
	return "[Install]\nWantedBy=multi-user.target\n[Service]\nUser=etcd\n" + service + "\n"
}

// cluster writes a directory with the nodes a, b and c. HOST stands for each node's name.
func cluster(t *testing.T, changed files) string {
	t.Helper()
	all := files{unitFile: unit(start), envFile: env}
	maps.Copy(all, changed)
	dir := t.TempDir()
	for _, name := range slices.Sorted(maps.Keys(all)) { // HOST sorts first, so a node's own file wins
		for _, host := range []string{"a", "b", "c"} {
			write(t, filepath.Join(dir, strings.ReplaceAll(name, "HOST", host)), strings.ReplaceAll(all[name], "HOST", host))
		}
	}
	return dir
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o755)); err != nil {
		t.Fatal(err)
	}
}

func generate(t *testing.T, dir, disaster string) Runbook {
	t.Helper()
	r, err := For(drill.Options{Cluster: dir}, disaster)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// withFacts runs a command after the declarations of a script, and returns its output.
func withFacts(t *testing.T, r Runbook, command string, args ...string) string {
	t.Helper()
	facts, _, found := strings.Cut(r.Script, "\ntimeout=")
	if !found {
		t.Fatalf("the facts of %s do not end with timeout", r.File)
	}
	out, err := exec.Command("bash", append([]string{"-c", facts + "\n" + command, "bash"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return string(out)
}

func TestScriptsHaveAVersionAndAShortMain(t *testing.T) {
	const screen = 24
	for _, disaster := range Disasters {
		r := generate(t, samples+"backup-job", disaster)
		if lines := strings.Count(between(t, r.Script, "\nmain() {", "\n}"), "\n") + 1; lines > screen {
			t.Errorf("main of %s has %d lines, want at most %d", r.File, lines, screen)
		}
		if want := "from the template " + r.File + ", version 2.\n"; !strings.Contains(r.Script, want) {
			t.Errorf("%s lacks %q", r.File, want)
		}
	}
}

func TestScriptsPassShellCheck(t *testing.T) {
	needs.Declare(t, needs.CPU)
	if _, err := exec.LookPath("shellcheck"); err != nil {
		t.Skip("shellcheck is not installed")
	}
	// ShellCheck is slow, so these few scripts are chosen to cover the parts of the templates.
	for dir, disaster := range map[string]string{
		samples + "auth":               "member-lost",
		samples + "backup-job":         "data-lost",
		samples + "compose-hosts":      "member-lost",
		samples + "compose-patroni":    "data-lost",
		samples + "config-file":        "quorum-lost",
		samples + "kubeadm-tls":        "data-lost",
		samples + "testdata/own-disks": "member-lost",
		samples + "tls":                "quota-exceeded",
	} {
		check := exec.Command("shellcheck", "-")
		check.Stdin = strings.NewReader(generate(t, dir, disaster).Script)
		if out, err := check.CombinedOutput(); err != nil {
			t.Errorf("shellcheck of the script for %s on %s: %v\n%s", disaster, dir, err, out)
		}
	}
}

func TestValuesStayText(t *testing.T) {
	const dataDir = "/srv/it's $(echo x) `echo y` ${name[$host]} * & ;"
	dir := cluster(t, files{
		unitFile: unit("ExecStart=/usr/bin/etcd --config-file /etc/etcd.yaml"),
		"HOST/etc/etcd.yaml": "name: HOST\ndata-dir: \"" + dataDir + "\"\nwal-dir: \"" + dataDir + "\\nHOST\"\n" +
			"initial-advertise-peer-urls: http://HOST:2380\ninitial-cluster: " + peers + "\n",
	})
	for _, disaster := range Disasters {
		got := withFacts(t, generate(t, dir, disaster), `printf '%s|' "$data_dir" "${wal_dir[b]}"`)
		if want := dataDir + "|" + dataDir + "\nb|"; got != want {
			t.Errorf("%s: bash read %q, want %q", disaster, got, want)
		}
	}
}

func TestPasswordIsOnlyInThePlan(t *testing.T) {
	for _, disaster := range Disasters {
		r := generate(t, samples+"auth", disaster)
		if strings.Contains(r.Script, "made-up-7") {
			t.Errorf("%s contains the password", r.File)
		}
		if got, want := slices.Contains(r.Env, "ETCDCTL_USER=root:made-up-7"), r.ExpectLoss == "none"; got != want {
			t.Errorf("%s has the variables %q, want a login: %v", r.File, r.Env, want)
		}
	}
}

func TestFactsFollowTheCluster(t *testing.T) {
	dir := cluster(t, files{
		"cluster.yaml":   "ssh-user: admin\netcd-version: 3.5.21\nsystem: {tools: [/opt/bin/etcdctl]}\nhosts: {b: {address: 192.0.2.2, ssh-host: 192.0.2.2}}",
		"c/etc/etcd.env": strings.ReplaceAll(env, "HOST", "c") + "ETCD_DATA_DIR=/srv/c\n",
	})
	r := generate(t, dir, "data-lost")
	got := withFacts(t, r, `echo -n $ssh_options ${ssh_host[a]} ${ssh_host[b]} ${data_dir[a]} ${data_dir[c]} $etcdctl $owner`)
	if want := "a 192.0.2.2 /var/lib/etcd /srv/c /opt/bin/etcdctl etcd:"; got != want {
		t.Errorf("got the facts %q, want %q", got, want)
	}
	if len(r.Warnings) > 0 {
		t.Errorf("got the warnings %q, want none", r.Warnings)
	}
}

// The generator tries its edits with package regexp. This test gives them to sed, twice.
func TestSedMakesTheEditForJoining(t *testing.T) {
	const (
		editTwice = `edit="$state_edit; ${members_edit/@MEMBERS@/x=http://x:1}"; sed -E "$edit" "$1$state_file" | sed -E "$edit"`

		config = "name: HOST\ninitial-advertise-peer-urls: http://HOST:2380\ninitial-cluster: " + peers + "\n"
		flags  = "ExecStart=/usr/bin/etcd --name HOST --initial-advertise-peer-urls http://HOST:2380 --initial-cluster " + peers
	)
	readsConfig := unit(start + " --config-file /etc/etcd.yaml")
	for _, c := range []struct{ name, dir, host, want string }{
		{"missing variable", cluster(t, nil), "a", "\nETCD_INITIAL_CLUSTER_STATE=existing\n"},
		{"quoted variable", cluster(t, files{envFile: env + `ETCD_INITIAL_CLUSTER_STATE="new"`}), "a", `STATE="existing"`},
		{"short list", cluster(t, files{envFile: env + `ETCD_INITIAL_CLUSTER="HOST=http://HOST:2380"`}), "a", `="x=http://x:1"`},
		{"flags on one line", cluster(t, files{unitFile: unit(flags)}), "a", " --initial-cluster-state=existing --"},
		{"flags on several lines", cluster(t, files{unitFile: unit(strings.ReplaceAll(flags, " --", " \\\n  --"))}), "a", "\n  --initial-cluster-state existing \\\n"},
		{"file overrides variable", cluster(t, files{unitFile: readsConfig, "HOST/etc/etcd.yaml": config}), "a", "\ninitial-cluster-state: existing\n"},
		{"default of Compose", samples + "compose-hosts", "all", "${STATE:-existing}"},
		{"list in a variable", samples + "compose-hosts", "all", "CLUSTER: x=http://x:1\n"},
		{"first node of kubeadm", samples + "kubeadm-tls", "cp-1", "--initial-cluster=x=http://x:1\n"},
		{"later node of kubeadm", samples + "kubeadm-tls", "cp-2", "\n    - --initial-cluster-state=existing\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := generate(t, c.dir, "member-lost")
			got := withFacts(t, r, editTwice, filepath.Join(c.dir, c.host))
			if strings.Count(got, c.want) != 1 {
				t.Errorf("got this file, want %q once:\n%s", c.want, got)
			}
		})
	}
}

func TestUnfitClustersAreRefused(t *testing.T) {
	settings := func(text string) string { return cluster(t, files{"cluster.yaml": text}) }
	variable := func(line string) string { return cluster(t, files{envFile: env + line}) }
	service := func(line string) string { return cluster(t, files{unitFile: unit(start + "\n" + line)}) }
	for _, c := range []struct{ dir, disaster, want string }{
		{"systemd", "disk-full", "no starter runbook for disk-full"},
		{settings("etcd-version: 3.4.23"), "member-lost", "the nodes run 3.4.23"},
		{settings("etcd-version: 3.8.0"), "data-lost", "the nodes run 3.8.0"},
		{settings("etcd-version: 3.5.9"), "quorum-lost", "cannot bump the revision"},
		{settings("etcd-version: 3.6.5\nsystem: {tools: [/usr/bin/etcdctl]}"), "data-lost", "a has no etcdutl"},
		{settings("hosts: {b: {system: {tools: []}}}"), "member-lost", "b has no etcdctl"},
		{variable("ETCD_WAL_DIR=/var/lib/etcd"), "member-lost", "overlaps the data"},
		{variable("ETCD_ADVERTISE_CLIENT_URLS=http://HOST:2379\nETCD_LISTEN_CLIENT_HTTP_URLS=http://0.0.0.0:2382"), "data-lost", "health check"},
		{service("DynamicUser=yes"), "data-lost", "DynamicUser=yes"},
		{service("BindPaths=/srv/etcd:/var/lib/etcd"), "data-lost", "BindPaths="},
		{cluster(t, files{unitFile: unit(start + " --initial-cluster-state ${MODE}\nEnvironment=MODE=new")}), "member-lost", "by editing one file"},
		{samples + "compose-patroni", "member-lost", "fewer than three members"},
		{samples + "testdata/rke2", "data-lost", "not in kubeadm's directory"},
		{samples + "testdata/docker-mixed", "data-lost", "differ from those on kv-1"},
	} {
		_, err := For(drill.Options{Cluster: c.dir}, c.disaster)
		if !errors.Is(err, ErrNoFit) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got the error %v, want ErrNoFit with %q", err, c.want)
		}
	}
	if _, err := For(drill.Options{Cluster: t.TempDir()}, "data-lost"); err == nil || errors.Is(err, ErrNoFit) {
		t.Errorf("an empty directory gave %v, want another error than ErrNoFit", err)
	}
}

func TestEtcd34RestoresWithEtcdctl(t *testing.T) {
	dir := cluster(t, files{"cluster.yaml": "etcd-version: 3.4.30\nsystem: {tools: [/usr/bin/etcdctl]}"})
	for _, disaster := range Disasters {
		if got, want := withFacts(t, generate(t, dir, disaster), `echo -n $etcdctl ${etcdutl:-}`), "/usr/bin/etcdctl"; got != want {
			t.Errorf("%s uses the tools %q, want %q", disaster, got, want)
		}
	}
}

func TestRisksGetWarnings(t *testing.T) {
	wipes := files{unitFile: unit(start + "\nExecStartPre=/opt/prepare"), "all/opt/prepare": "#!/bin/sh\nrm -rf /var/lib/etcd/*\n"}
	for dir, want := range map[string]string{
		"kubeadm":                           "with ctr",
		cluster(t, nil):                     "version is not known",
		samples + "patroni":                 "does not stop Patroni",
		samples + "compose-patroni":         "does not stop Patroni",
		samples + "auth":                    "also stops exporter.service",
		samples + "testdata/kubeadm-rolled": "assumes that this member has left",
		cluster(t, wipes):                   "/opt/prepare contains `rm -rf`",
	} {
		r := generate(t, dir, "data-lost")
		if !strings.Contains(strings.Join(r.Warnings, "\n"), want) || strings.Count(r.Script, "\nWARNING: ") != len(r.Warnings) {
			t.Errorf("%s has the warnings %q, want %q among them, and all in the script", dir, r.Warnings, want)
		}
	}
}

func TestOnlyARestoreMayLoseKubernetesObjects(t *testing.T) {
	for _, disaster := range Disasters {
		r, err := For(drill.Options{Cluster: "kubeadm", Kubernetes: true}, disaster)
		if err != nil {
			t.Fatal(err)
		}
		want := disaster == "data-lost"
		if got := slices.Contains(r.AcceptHazards, "objects-kept"); got != want {
			t.Errorf("%s accepts objects-kept: got %t, want %t", disaster, got, want)
		}
	}
}
