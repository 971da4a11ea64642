//go:build linux

package clusterimport

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fakeNodes makes testdata/ssh the only ssh, and changes to the directory with the nodes of an archive.
func fakeNodes(t *testing.T, archive string) {
	t.Helper()
	bin, err := filepath.Abs("testdata")
	must(t, err)
	_, err = os.ReadDir(bin) // so that Go's test cache notices a change of the scripts
	must(t, err)
	nodes := t.TempDir()
	t.Setenv("PATH", bin)
	t.Setenv("NODES", nodes)
	t.Chdir(nodes)
	for _, f := range txtar.Parse([]byte(archive)).Files {
		must(t, os.MkdirAll(filepath.Dir(f.Name), 0o755))
		must(t, os.WriteFile(f.Name, f.Data, 0o644))
	}
}

// run imports into "out". It returns the result, the progress lines and the error as one text.
func run(t *testing.T, o Options, hosts ...string) (string, error) {
	lines := make(chan string, maxCommands)
	o.Hosts, o.Dir, o.Verbose, o.Progress = hosts, "out", true, func(line string) { lines <- line }
	text, err := Run(t.Context(), o)
	for len(lines) > 0 {
		text += <-lines + "\n"
	}
	if err != nil {
		text += err.Error()
	}
	return text, err
}

func content(name string) string {
	text, _ := os.ReadFile(name)
	return string(text)
}

func wantIn(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("want %q in:\n%s", part, got)
		}
	}
}

func wantFiles(t *testing.T, dir, want string) {
	t.Helper()
	var got []string
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			got = append(got, name)
		}
		return err
	})
	if !slices.Equal(got, strings.Fields(want)) {
		t.Errorf("%s has %q, want %q", dir, got, strings.Fields(want))
	}
}

const unitNode = `
-- a/says/pgrep --
7 etcd
8 etcdctl
-- a/proc/7/cgroup --
0::/system.slice/system-kv.slice/kv@main.service
-- a/says/list-units --
kv@main.service loaded active running The store
etcd-backup.service loaded inactive dead Its backup
app.service loaded active running Its client
-- a/etc/systemd/system/app.service --
-- a/says/show --
RequiredBy=app.service
LoadState=loaded
NeedDaemonReload=yes
DropInPaths=/run/systemd/system/kv@main.service.d/b.conf
-- a/says/hostname --
a.example
-- a/says/printenv --
192.0.2.1 50000 192.0.2.7 2222
-- a/says/version --
{"etcdserver":"3.5.21","etcdcluster":"3.5.0"}
-- a/says/range --
{"header":{}}
-- a/lib/systemd/system/kv@.service --
[Service]
ExecStartPre=-/bin/sh /opt/prepare
ExecStart=/opt/start
[Install]
WantedBy=multi-user.target
-- a/etc/systemd/system/kv@main.service.d/a.conf --
[Service]
EnvironmentFile=/etc/closed/%i.env
-- a/etc/closed/main.env --
CONFIG=/etc/kv.yaml
CONSUL_TOKEN=hunter22
-- a/opt/prepare --
true
-- a/opt/start --
#!/bin/bash
word=$(</etc/root.pw)
exec /usr/bin/etcd --config-file $CONFIG
-- a/etc/root.pw --
hunter22
-- a/etc/kv.yaml --
name: a
data-dir: /var/lib/kv
-- a/etc/unrelated --
-- a/usr/local/sbin/restore-etcd --
`

func TestImportFollowsARunningUnit(t *testing.T) {
	fakeNodes(t, unitNode)
	text, err := run(t, Options{SSHArgs: []string{"-p2222"}, Backup: "/srv/a.db"}, "admin@a")
	must(t, err)
	wantFiles(t, "out/a", "etc/closed/main.env etc/kv.yaml etc/root.pw etc/systemd/system/app.service etc/systemd/system/kv@main.service.d/a.conf opt/prepare opt/start usr/lib/systemd/system/kv@.service")
	wantIn(t, content("out/cluster.yaml"), "ssh-user: admin", "ssh-port: 2222", "etcd-version: 3.5.21", "unit: kv@main.service", "address: 192.0.2.7", "aliases: [a.example]", "backup: /srv/a.db")
	wantIn(t, text, "a: etcd 3.5.21 started by kv@main.service", "main.env:2: a secret was replaced", "since systemd read them", "lacks the drop-in /run/",
		"--add /usr/local/sbin/restore-etcd --add etcd-backup.service", "wrote ./out, with 1 member")
	for name, want := range map[string]string{
		"logins":                    "-p2222 -T -- admin@a env LC_ALL=C sh\n",
		"out/a/etc/closed/main.env": "CONFIG=/etc/kv.yaml\nCONSUL_TOKEN=REDACTED\n",
		"out/a/etc/root.pw":         "REDACTED\n",
		"out/a/opt/start":           content("a/opt/start"),
	} {
		if got := content(name); got != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
	for _, sent := range regexp.MustCompile(`(?m)^admin@a\$ (sudo -n )?(.*)`).FindAllStringSubmatch(text, -1) {
		isListed := slices.ContainsFunc(commands, func(c command) bool {
			return regexp.MustCompile("^" + placeholder.ReplaceAllString(regexp.QuoteMeta(c.line), `\S+`) + "$").MatchString(sent[2])
		})
		if !isListed || sent[1] != "" && !strings.Contains(sent[2], "closed") && sent[1]+sent[2] != showSudoPath.line {
			t.Errorf("got %s, want only the commands of a dry run, and sudo only where it is needed", sent[0])
		}
	}
}

const podNode = `
-- a/etc/kubernetes/manifests/store.yaml --
apiVersion: v1
kind: Pod
metadata: {name: etcd}
spec:
  hostNetwork: true
  containers:
  - name: etcd
    image: registry.example:5000/etcd:3.6.4-0
    command: [etcd, --data-dir=/srv/data, --cert-file=/srv/server.crt, --key-file=/srv/server.key]
    volumeMounts: [{name: srv, mountPath: /srv}]
  volumes: [{name: srv, hostPath: {path: /srv}}]
-- a/etc/kubernetes/manifests/kube-apiserver.yaml --
`

const podFiles = "etc/kubernetes/manifests/kube-apiserver.yaml etc/kubernetes/manifests/store.yaml"

func TestImportFindsAStaticPodAndItsClients(t *testing.T) {
	fakeNodes(t, podNode)
	must(t, os.Mkdir("a/srv", 0o755))
	for name := range strings.FieldsSeq("ca.crt ca.key server.crt server.key ops-a.pem ops-a-key.pem admin.crt admin.key") {
		must(t, os.WriteFile("a/srv/"+name, nil, 0o644))
	}
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantFiles(t, "out/a", podFiles)
	wantIn(t, text, "etcd 3.6.4 started by /etc/kubernetes/manifests/store.yaml", "could not determine whether etcd has authentication")
	wantIn(t, content("out/cluster.yaml"), "certificates:\n  - cert: /srv/admin.crt\n    key: /srv/admin.key\n  - cert: /srv/ops-%H.pem\n    key: /srv/ops-%H-key.pem\nhosts:")
	wantCleanDiff(t)
}

func TestImportSeesAuthenticationAndNodesWithoutEtcd(t *testing.T) {
	fakeNodes(t, podNode+`
-- a/says/range --
{"code":3,"message":"etcdserver: user name is empty"}
-- b/says/list-units --
kubelet.service loaded active running
-- b/etc/systemd/system/kubelet.service --
-- b/etc/systemd/system/app.service --
[Service]
EnvironmentFile=/etc/app.env
ExecStart=/opt/app
-- b/opt/app --
#!/bin/sh
-- b/etc/app.env --
ETCDCTL_USER=app:hunter22
`)
	text, err := run(t, Options{Add: []string{"app.service"}}, "b", "a")
	must(t, err)
	wantIn(t, text, "b: no etcd", "a: --add app.service copied nothing")
	wantFiles(t, "out/b", "etc/app.env etc/systemd/system/app.service etc/systemd/system/kubelet.service opt/app")
	wantIn(t, content("out/cluster.yaml"), "auth: password\npasswords:\n  app: REDACTED\n  root: REDACTED\n", "b:\n    etcd: false")
}

func TestImportStatesThatThereIsNoAuthenticationOnlyIfEtcdSaysSo(t *testing.T) {
	for answer, want := range map[string]bool{`{"header":{}}`: true, "404 page not found": false} {
		t.Run(answer, func(t *testing.T) {
			fakeNodes(t, podNode+"\n-- a/says/range --\n"+answer+"\n")
			_, err := run(t, Options{}, "a")
			must(t, err)
			if got := content("out/cluster.yaml"); strings.Contains(got, "auth: none\n") != want {
				t.Errorf("got\n%s\nwant auth: none: %v", got, want)
			}
		})
	}
}

func TestImportReadsAStoppedUnit(t *testing.T) {
	fakeNodes(t, `
-- a/says/show --
LoadState=loaded
-- a/etc/systemd/system/etcd.service --
[Service]
ExecStart=/usr/bin/etcd
[Install]
WantedBy=multi-user.target
`)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "a: etcd started by etcd.service", "etcd.service is not running", "could not determine the etcd version")
}

func TestImportNamesAForgottenMember(t *testing.T) {
	fakeNodes(t, podNode+"\n-- a/says/list --\n"+`{"members":[{"name":"cp-9"},{}]}`)
	refusal, _ := run(t, Options{RequireAllMembers: true}, "a")
	wantIn(t, refusal, "members also include cp-9, so nothing was written")
	wantFiles(t, "out", "")

	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "members also include cp-9. ")
}

func TestImportKeepsTheNameThatSSHHasReached(t *testing.T) {
	fakeNodes(t, podNode+"\n-- a/says/uname --\nnode1")
	_, err := run(t, Options{}, "admin@a")
	must(t, err)
	wantIn(t, content("out/cluster.yaml"), "node1:\n    aliases: [a]\n    ssh-host: a\n")
}

func TestStaticPodsDoNotShowThatAllMembersAreNamed(t *testing.T) {
	fakeNodes(t, podNode)
	text, _ := run(t, Options{RequireAllMembers: true}, "a")
	wantIn(t, text, "etcd did not list its members")
	wantFiles(t, "out", "")
}

func TestKeysDoNotLeaveTheNode(t *testing.T) {
	fakeNodes(t, podNode+`
-- a/opt/script --
key='-----BEGIN EC PRIVATE KEY-----CANARY'
-- a/opt/admin.conf --
    client-key-data: CANARY
-- a/opt/encryption.yaml --
kind: EncryptionConfiguration # CANARY
-- a/opt/backup.key --
CANARY
-- a/opt/backup_key --
CANARY
-- a/opt/keyfile --
CANARY
-- a/root/.aws/config --
CANARY
-- a/etc/shadow --
CANARY
-- a/opt/der --
`+"\x00CANARY")
	must(t, os.Symlink("../etc/shadow", "a/opt/link"))
	text, err := run(t, Options{Add: []string{"/opt/*", "/root/.aws/config"}}, "a")
	must(t, err)
	wantFiles(t, "out/a", podFiles)
	if got := strings.Count(text, "was not copied, because"); got != 9 || strings.Contains(content("sent"), "CANARY") {
		t.Errorf("%d files stayed, want 9; the node sent:\n%s", got, content("sent"))
	}
}

func TestPathsFromANodeStayText(t *testing.T) {
	fakeNodes(t, unitNode+`
-- a/etc/systemd/system/kv@main.service.d/c.conf --
[Service]
EnvironmentFile=/../../up
EnvironmentFile=/it's;$(>ran)
EnvironmentFile=-/`+"\x1b"+`c
-- a/up --
-- a/it's;$(>ran) --
`)
	text, err := run(t, Options{}, "a")
	must(t, err)
	for name, want := range map[string]bool{"out/a/up": true, "out/a/it's;$(>ran)": true, "up": false, "ran": false} {
		if _, err := os.Stat(name); (err == nil) != want {
			t.Errorf("stat %s: %v, want it to exist: %t", name, err, want)
		}
	}
	if strings.Contains(text, "\x1b") {
		t.Errorf("got a control character in %q", text)
	}
}

func TestFailuresWriteNothing(t *testing.T) {
	for _, c := range []struct{ name, nodes, hosts, want string }{
		{"unknown host", podNode, "a b", "b: ssh: Could not resolve hostname b\nread b: cannot log in"},
		{"same host", podNode, "a root@a", "both have the host name a"},
		{"bad name", "-- a/says/uname --\n../up", "a", `the host name "../up" cannot be used`},
		{"no etcd", "-- a/etc/motd --", "a", "no etcd unit or static Pod"},
		{"two etcds", podNode + strings.ReplaceAll(podNode, "store.yaml", "events.yaml"), "a", "more than one etcd"},
		{"no sudo", unitNode + "-- a/says/sudo --\na password is required", "a", "read a: `sudo -n realpath -e -- /etc/closed/main.env` failed with exit status 1: a password"},
		{"option", "", "-V", "is not a valid host"},
	} {
		t.Run(c.name, func(t *testing.T) {
			fakeNodes(t, c.nodes)
			text, _ := run(t, Options{}, strings.Fields(c.hosts)...)
			wantIn(t, text, c.want)
			wantFiles(t, "out", "")
		})
	}
}

func TestADirectoryThatDoesNotLoadStays(t *testing.T) {
	fakeNodes(t, strings.Replace(podNode, "[etcd,", "[etcd, --discovery-srv=example,", 1))
	text, _ := run(t, Options{}, "a")
	wantIn(t, text, "./out was written, but a drill cannot use it yet", "discovery-srv is not supported in a drill")
	wantFiles(t, "out/a", podFiles)
}

func TestTheUsersFilesStay(t *testing.T) {
	fakeNodes(t, podNode)
	_, err := Run(t.Context(), Options{Hosts: []string{"a"}, Dir: "out", Progress: func(string) {
		must(t, errors.Join(os.Mkdir("out", 0o755), os.WriteFile("out/cluster.yaml", []byte("mine"), 0o644)))
	}})
	if !errors.Is(err, fs.ErrExist) {
		t.Errorf("got %v, want an error for the file that has appeared", err)
	}
	text, _ := run(t, Options{}, "a")
	wantIn(t, text, "./out is not empty")
	wantFiles(t, "out", "cluster.yaml")
	wantIn(t, content("out/cluster.yaml"), "mine")
}

func TestAnInterruptWritesNothing(t *testing.T) {
	fakeNodes(t, podNode)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := Run(ctx, Options{Hosts: []string{"a"}, Dir: "out", Verbose: true, Progress: func(line string) {
		if strings.Contains(line, "pgrep") {
			cancel()
		}
	}})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
	wantFiles(t, "out", "")
}

func TestADryRunConnectsToNothing(t *testing.T) {
	fakeNodes(t, "")
	text, err := run(t, Options{DryRun: true}, "a")
	must(t, err)
	wantIn(t, text, "ssh -T -- a 'env LC_ALL=C sh'", "cat -- <PATH>")
	wantFiles(t, ".", "")
}
