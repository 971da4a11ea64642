//go:build linux

package clusterimport

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// etcdForPatroni is a member that serves clients.
var etcdForPatroni = strings.Replace(memberNode("a"), "ETCD_NAME=", "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\n"+
	"ETCD_ADVERTISE_CLIENT_URLS=http://192.0.2.7:2379\nETCD_NAME=", 1) + onlyMemberA

// patroniNode returns the archive of a node with Patroni, whose API lists the members.
func patroniNode(name string, members ...string) string {
	return strings.ReplaceAll(`
-- HOST/says/list-units --
patroni.service loaded active running
-- HOST/says/patroni --
{"patroni":{"version":"4.1.4","scope":"orders"}}
-- HOST/says/cluster --
{"members":[{"name":"`+strings.Join(members, `"},{"name":"`)+`"}]}
-- HOST/etc/passwd --
root
postgres
-- HOST/usr/lib/systemd/system/patroni.service --
[Service]
User=postgres
EnvironmentFile=-/etc/patroni_env.conf
ExecStart=/usr/bin/patroni /etc/patroni/config.yml
-- HOST/usr/bin/patroni --
#!/usr/bin/python3
-- HOST/etc/patroni/config.yml --
scope: orders
name: HOST
etcd3: {hosts: "a:2379", username: patroni, password: hunter22}
restapi:
  auth: admin:hunter23
postgresql:
  data_dir: /srv/closed
  authentication:
    superuser: {username: postgres, password: 'hunter24 and hunter25'}
    replication:
      password: "hunter26"
-- HOST/srv/closed/patroni.dynamic.json --
{"ttl": 30, "postgresql": {"use_pg_rewind": true}}
`, "HOST", name)
}

var twoPatronis = etcdForPatroni + patroniNode("p", "p", "q") + patroniNode("q", "p", "q")

// patronisOf describes the Patronis and the applications of the directory "out".
func patronisOf(t *testing.T) string {
	t.Helper()
	c, err := layout.Load("./out", 0, nil)
	must(t, err)
	var parts []string
	for _, cluster := range c.Patronis() {
		for _, p := range cluster.Nodes {
			parts = append(parts, fmt.Sprint(p.Prefix, " ", p.Hostname, " ", p.Unit))
		}
	}
	for _, app := range c.Applications {
		parts = append(parts, fmt.Sprint(app.Name, " ", app.Prefix, " on ", app.Host))
	}
	return strings.Join(parts, "; ")
}

func wantPatronis(t *testing.T, want string) {
	t.Helper()
	if got := patronisOf(t); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestImportDeclaresPatroni(t *testing.T) {
	fakeNodes(t, twoPatronis)
	edit(t, "q/srv/closed/patroni.dynamic.json", `"use_pg_rewind": true`, `"recovery_conf": {"password": "hunter27"}`)
	text, err := run(t, Options{RequireAllMembers: true}, "a", "p", "q")
	must(t, err)

	wantIn(t, text, "p: Patroni of /service/orders started by patroni.service", "config.yml:3: a secret was replaced")
	wantNotIn(t, text, "may still contain secrets")
	wantFiles(t, "out/p", "etc/patroni/config.yml srv/closed/patroni.dynamic.json usr/lib/systemd/system/patroni.service")
	wantIn(t, content("out/cluster.yaml"), "patroni: 4.1.4", "check: firedrill-patroni check /service/orders",
		`write: firedrill-patroni write /service/orders "$1"`, "list: firedrill-patroni list /service/orders",
		"before-strike: firedrill-patroni switch-over /service/orders")
	wantPatronis(t, "/service/orders p patroni.service; /service/orders q patroni.service; orders /service/orders/ on p")
	if found, _ := exec.Command("/usr/bin/grep", "-r", "hunter2", "out").Output(); len(found) > 0 || strings.Contains(text, "hunter2") {
		t.Errorf("got a password in the output or in the files:\n%s", found)
	}
	wantDiff(t, DiffOptions{})
}

func TestImportFindsPatroniInItsUsualSetups(t *testing.T) {
	const usual = "/service/orders p patroni.service; orders /service/orders/ on p"
	settings := func(text string) string {
		return "-- p/etc/patroni/config.yml --\nscope: orders\nname: p\n" + text + "\n"
	}

	for name, c := range map[string]struct{ archive, want, note string }{
		"a template": {archive: `-- p/says/list-units --
patroni.service loaded inactive dead
patroni@15-main.service loaded active running
-- p/usr/lib/systemd/system/patroni@.service --
[Service]
ExecStart=/usr/bin/patroni /etc/patroni/%i.yml
-- p/etc/patroni/15-main.yml --
{scope: orders, name: p, etcd3: {host: a}}
`, want: "/service/orders p patroni@15-main.service; orders /service/orders/ on p"},
		"another unit, a directory and variables": {archive: `-- p/says/list-units --
db.service loaded active running
-- p/says/patronis --
9
-- p/proc/9/cgroup --
0::/system.slice/db.service
-- p/etc/systemd/system/db.service --
[Service]
Environment=PATRONI_NAMESPACE=/pg/ PATRONI_ETCD3_PASSWORD=hunter22
EnvironmentFile=/etc/default/db
ExecStart=/opt/venv/bin/python3 /opt/venv/bin/patroni /etc/db.d
-- p/etc/default/db --
PATRONI_SCOPE="my shop"
-- p/etc/db.d/1.yml --
name: p
-- p/etc/db.d/2.yaml --
etcd3: {host: 192.0.2.7}
`, want: "/pg/my shop p db.service; patroni-1 /pg/my shop/ on p", note: "Patroni did not list its nodes"},
		"a stopped unit":           {archive: "-- p/says/list-units --\npatroni.service loaded failed failed\n-- p/says/patroni --\n", want: usual, note: "API did not respond"},
		"another name of a member": {archive: settings("etcd3: {host: dcs.example}") + "-- p/says/address-of-dcs.example --\n192.0.2.7 STREAM\n", want: usual},
		"a load balancer":          {archive: settings("etcd3: {host: lb}") + "-- p/says/list --\n" + `{"members":[{"peerURLs":["http://a:2380"]}]}`, want: usual},
		"another etcd with the same names": {archive: settings("etcd3: {host: b}") + "-- p/says/list --\n" + `{"members":[{"name":"a","peerURLs":["http://b:2380"]}]}`,
			note: "patroni.service was not imported, because this Patroni uses another etcd, with the members a"},
		"another port":  {archive: settings("etcd3: {host: 'a:2479'}"), note: "uses etcd at http://a:2479, which matches no imported member"},
		"another store": {archive: settings("zookeeper: {hosts: [a]}"), note: "keeps its state in zookeeper, not in etcd"},
		"the v2 API":    {archive: settings("etcd: {host: a}"), note: "uses etcd's v2 API"},
		"no unit":       {archive: "-- p/says/list-units --\n-- p/says/patronis --\n9\n", note: "no systemd unit was found that starts it"},
	} {
		t.Run(name, func(t *testing.T) {
			fakeNodes(t, etcdForPatroni+patroniNode("p", "p")+c.archive)
			text, err := run(t, Options{RequireAllMembers: true}, "p", "a")
			must(t, err)
			wantIn(t, text, c.note)
			wantPatronis(t, c.want)
			if c.want == "" {
				wantFiles(t, "out/p", "")
			}
			if strings.Contains(content("out/cluster.yaml"), "before-strike") {
				t.Error("got a switchover for a single node")
			}
			wantDiff(t, DiffOptions{})
		})
	}
}

func TestImportFindsPatroniOnAMember(t *testing.T) {
	fakeNodes(t, patroniNode("a", "a")+etcdForPatroni+"-- a/says/list-units --\netcd.service loaded active running\npatroni.service loaded active running\n")
	edit(t, "a/etc/patroni/config.yml", "a:2379", "127.0.0.1:2379")
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "a: etcd 3.5.21 started by etcd.service, and Patroni of /service/orders", "also destroys its PostgreSQL")
	wantPatronis(t, "/service/orders a patroni.service; orders /service/orders/ on a")
	wantDiff(t, DiffOptions{})
}

func TestAnUnnamedNodeOfPatroniIsReported(t *testing.T) {
	fakeNodes(t, twoPatronis)
	text, err := run(t, Options{RequireAllMembers: true}, "a", "p")
	if _, statErr := os.Stat("out"); err == nil || statErr == nil {
		t.Fatalf("got a directory, want a refusal:\n%s", text)
	}
	wantIn(t, text, "the nodes of Patroni's cluster /service/orders also include q, so nothing was written")

	text, err = run(t, Options{}, "a", "p")
	must(t, err)
	wantIn(t, text, "WARNING: its nodes also include q")
	wantDiff(t, DiffOptions{}, "differs : the nodes of Patroni's cluster /service/orders also include q")
	wantDiff(t, DiffOptions{Update: true, Hosts: []string{"q"}}, "updated q: this node is not in the directory")
	wantPatronis(t, "/service/orders p patroni.service; /service/orders q patroni.service; orders /service/orders/ on p")
	wantDiff(t, DiffOptions{})
}

func TestDiffFollowsPatroni(t *testing.T) {
	fakeNodes(t, twoPatronis)
	_, err := run(t, Options{}, "a", "p", "q")
	must(t, err)

	edit(t, "p/etc/patroni/config.yml", "hunter22", "hunter33")
	wantDiff(t, DiffOptions{})

	edit(t, "p/etc/patroni/config.yml", "name: p\n", "name: p\ntags: {nosync: true}\n")
	edit(t, "p/etc/patroni_env.conf", "", "PATRONI_LOG_LEVEL=DEBUG\n")
	edit(t, "q/srv/closed/patroni.dynamic.json", `"ttl": 30`, `"ttl": 60`)
	edit(t, "q/says/patroni", "4.1.4", "4.1.5")
	changes := []string{"p: /etc/patroni/config.yml differs", "p: /etc/patroni_env.conf is only on the node", "p: Patroni's files that need no sudo",
		"q: /srv/closed/patroni.dynamic.json differs", "q: Patroni's version is 4.1.5"}
	wantDiff(t, DiffOptions{}, prefixed("differs ", changes...)...)
	wantDiff(t, DiffOptions{Update: true}, prefixed("updated ", changes...)...)
	wantDiff(t, DiffOptions{})

	edit(t, "p/etc/patroni/config.yml", "", "namespace: pg\n")
	edit(t, "q/etc/patroni/config.yml", "", "namespace: pg\n")
	wantDiff(t, DiffOptions{Update: true}, "updated p: /etc/patroni/config.yml", "updated q: /etc/patroni/config.yml",
		"updated : no Patroni has the prefix of the application orders", "updated : Patroni's cluster /pg/orders was added")
	wantPatronis(t, "/pg/orders p patroni.service; /pg/orders q patroni.service; orders /pg/orders/ on p")

	edit(t, "q/says/list-units", "patroni.service", "other.service")
	edit(t, "p/says/cluster", `,{"name":"q"}`, "")
	wantDiff(t, DiffOptions{}, "differs q: patroni.service no longer runs a Patroni that uses this etcd")
}

func TestDiffAddsANewPatroniButNotOneThatTheUserRemoved(t *testing.T) {
	fakeNodes(t, etcdForPatroni+patroniNode("p", "p"))
	edit(t, "p/says/list-units", "patroni.service", "other.service")
	_, err := run(t, Options{}, "a", "p")
	must(t, err)

	edit(t, "p/says/list-units", "other.service", "patroni.service")
	wantDiff(t, DiffOptions{Update: true}, "updated p: readable", "updated p: /etc/patroni/config.yml", "updated p: /srv/", "updated p: /usr/lib/",
		"updated p: Patroni was added", "updated : Patroni's cluster /service/orders was added")
	wantPatronis(t, "/service/orders p patroni.service; orders /service/orders/ on p")
	wantIn(t, content("out/cluster.yaml"), "patroni: 4.1.4")
	wantDiff(t, DiffOptions{})

	edited, err := editSettings(content("out/cluster.yaml"), []settingEdit{{[]string{"applications"}, ""}, {[]string{"hosts", "p", "units"}, ""}})
	must(t, err)
	must(t, os.WriteFile("out/cluster.yaml", []byte(edited), 0o644))
	wantDiff(t, DiffOptions{Update: true})
	wantPatronis(t, "")
}

func TestImportRecordsWhichOfPatronisFilesNeedNoSudo(t *testing.T) {
	closed := strings.ReplaceAll(patroniNode("q", "p", "q", "r"), "/etc/patroni/config.yml", "/etc/closed/config.yml")
	fakeNodes(t, etcdForPatroni+patroniNode("p", "p", "q", "r")+closed+patroniNode("r", "p", "q", "r")+"-- r/says/id --\nroot\n")
	_, err := run(t, Options{}, "a", "p", "q", "r")
	must(t, err)

	c, err := layout.Load("./out", 0, nil)
	must(t, err)
	var got []string
	for _, m := range c.Others {
		got = append(got, fmt.Sprint(m.Hostname, m.Readable))
	}
	if want := "p[/etc/patroni/config.yml] q[] r[]"; strings.Join(got, " ") != want {
		t.Errorf("got the readable files %q, want %q", got, want)
	}
}

func TestDiffFindsThatPatronisSettingsNowNeedSudo(t *testing.T) {
	fakeNodes(t, twoPatronis)
	_, err := run(t, Options{}, "a", "p", "q")
	must(t, err)

	edit(t, "p/says/unreadable", "", "/etc/patroni/config.yml\n")
	wantDiff(t, DiffOptions{Update: true}, "updated p: Patroni's files that need no sudo")
	wantDiff(t, DiffOptions{})
}
