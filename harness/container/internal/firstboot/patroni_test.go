package firstboot

import (
	"cmp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

var etcdMember = layout.Member{Host: "m1", Hostname: "kv", Name: "kv", ClientURL: "https://kv:2379"}

func patroniHost(name, unit, settings string) layout.Member {
	return layout.Member{
		Host: name, Hostname: name, System: layout.System{Patroni: layout.DebianPatroni}, Services: []layout.Service{{Unit: "db.service"}},
		Files: []layout.File{
			{Path: "/etc/systemd/system/db.service", Content: []byte("[Service]\nUser=postgres\n" + unit)},
			{Path: "/etc/db.yml", Content: []byte("scope: s\nname: " + name + "\n" + settings)},
			{Path: "/srv/pg/patroni.dynamic.json", Content: []byte(`{"ttl": 60, "pause": true, "synchronous_mode_strict": true}`)},
		},
	}
}

// filesOf returns the files that a machine ends up with, by path.
func filesOf(t *testing.T, m layout.Member, others ...layout.Member) map[string]string {
	t.Helper()
	setup, err := Setup(m, append([]layout.Member{m}, others...), SSH{User: "ops"})
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range setup.Files {
		files[f.Path] = string(f.Content)
	}
	return files
}

func wantText(t *testing.T, got string, present, absent []string) {
	t.Helper()
	for _, part := range present {
		if !strings.Contains(got, part) {
			t.Errorf("want %q in:\n%s", part, got)
		}
	}
	for _, part := range absent {
		if strings.Contains(got, part) {
			t.Errorf("want no %q in:\n%s", part, got)
		}
	}
}

const (
	patroniStart       = "ExecStart=/usr/bin/patroni /etc/db.yml\n"
	productionSettings = `etcd3: {host: kv, protocol: https, cert: /etc/pki/db.crt, password: "0123"}
tags: {nofailover: no}
restapi: {listen: "10.0.0.5:8009", certfile: /etc/pki/api.crt}
watchdog: {mode: required}
bootstrap: {dcs: {loop_wait: 5}}
postgresql:
  listen: 10.0.0.5,127.0.0.1:5433
  data_dir: /srv/pg
  use_pg_rewind: true
  parameters: {shared_buffers: 64GB, shared_preload_libraries: timescaledb}
  create_replica_methods: [pgbackrest]
`
	testDropIn = "/usr/lib/systemd/system/db.service.d/zz-test-database.conf"
)

func TestATestDatabaseKeepsOnlyWhatDecidesARecovery(t *testing.T) {
	const variables = "Environment=PATRONI_POSTGRESQL_BIN_DIR=/opt/pg PATRONI_ETCD3_CACERT=/etc/pki/ca.crt\n"
	files := filesOf(t, patroniHost("a", patroniStart+variables, productionSettings), patroniHost("b", patroniStart, productionSettings), etcdMember)

	wantText(t, files["/etc/db.yml"],
		[]string{"host: kv\n", "cert: /etc/pki/db.crt", `password: "0123"`, "nofailover: no\n", "use_pg_rewind: true", "ttl: 60\n", "connect_address: a:5433", `mode: "off"`},
		[]string{"10.0.0.5", "api.crt", "64GB", "timescaledb", "pgbackrest", "pause", "loop_wait", "/opt/pg"})
	wantText(t, files[testDropIn], []string{"UnsetEnvironment=PATRONI_POSTGRESQL_BIN_DIR\n"}, []string{"CACERT", "ExecStart"})
	wantText(t, files[patroniLibrary+"/service/s.sh"], []string{"servers='a:5433:8009 b:5433:8009' shares_hosts=false needs_replica=true"}, nil)
	if _, found := files["/srv/pg/patroni.dynamic.json"]; found {
		t.Error("got a file in the data directory, which Patroni then does not initialize")
	}
}

func TestATestDatabaseUsesTheMembersInsteadOfALoadBalancer(t *testing.T) {
	files := filesOf(t, patroniHost("a", patroniStart, "etcd3: {url: 'https://u:p@lb'}"), etcdMember)
	wantText(t, files["/etc/db.yml"], []string{"- kv:2379", "protocol: https", "username: u\n", "password: p\n", "cacert: " + layout.PatroniCA}, []string{"lb"})
}

func TestATestDatabaseGetsAFileIfTheUnitHasOnlyVariables(t *testing.T) {
	files := filesOf(t, patroniHost("a", "ExecStart=/usr/bin/patroni\nEnvironment=PATRONI_SCOPE=s PATRONI_NAME=a PATRONI_ETCD3_HOST=kv\n", ""), etcdMember)
	wantText(t, files[testDropIn], []string{"ExecStart=/usr/bin/patroni " + patroniLibrary + "/db.service.yml"}, nil)
	wantText(t, files[patroniLibrary+"/db.service.yml"], []string{"scope: s", "bootstrap:"}, nil)
}

func TestAPatroniThatTheUserInstallsKeepsItsSettings(t *testing.T) {
	host := patroniHost("a", patroniStart, productionSettings)
	host.System.Patroni = ""
	wantText(t, filesOf(t, host, etcdMember)["/etc/db.yml"], []string{productionSettings}, nil)
}

func TestOnlyPatronisUserCanReadItsSettings(t *testing.T) {
	for name, c := range map[string]struct {
		change    func(*layout.Member)
		isPrivate bool
	}{
		"with a test database":  {func(*layout.Member) {}, true},
		"installed by the user": {func(m *layout.Member) { m.System.Patroni = "" }, true},
		"stated to be readable": {func(m *layout.Member) { m.Readable = []string{"/etc/db.yml"} }, false},
	} {
		host := patroniHost("a", patroniStart, productionSettings)
		c.change(&host)
		setup, err := Setup(host, []layout.Member{host, etcdMember}, SSH{User: "ops"})
		if err != nil {
			t.Fatal(err)
		}

		_, afterUsers, _ := strings.Cut(setup.Script, call("prepare_database", "postgres", "/srv/pg"))
		if got := strings.Contains(cmp.Or(afterUsers, setup.Script), call("make_private", "postgres", "/etc/db.yml")); got != c.isPrivate {
			t.Errorf("%s: the settings are private: got %t, want %t", name, got, c.isPrivate)
		}
	}
}

func TestPatronisEnvironmentFilesArePrivate(t *testing.T) {
	host := patroniHost("a", patroniStart+"EnvironmentFile=-/etc/db/*.env\nEnvironmentFile=-/etc/absent\n", productionSettings)
	host.Files = append(host.Files, layout.File{Path: "/etc/db/a.env"}, layout.File{Path: "/etc/db/open.env"})
	host.Readable = []string{"/etc/db/open.env"}
	wantText(t, protectPatroniSettings(host), []string{call("make_private", "postgres", "/etc/db/a.env")}, []string{"open.env", "absent"})
}

func TestTheFilesOfAUnitOfRootBelongToTheUserThatItChangesTo(t *testing.T) {
	for start, user := range map[string]string{
		"/usr/sbin/runuser -u pg -- /usr/bin/patroni /etc/db.yml": "pg",
		"/bin/su - pg -c '/usr/bin/patroni /etc/db.yml'":          "pg",
		"/usr/bin/patroni /etc/db.yml":                            "postgres",
	} {
		host := patroniHost("a", "", productionSettings)
		host.Files[0].Content = []byte("[Service]\nExecStart=" + start + "\n")
		setup, err := Setup(host, []layout.Member{host, etcdMember}, SSH{User: "ops"})
		if err != nil {
			t.Fatal(err)
		}
		_, commands, _ := strings.Cut(setup.Script, patroniScript)
		wantText(t, commands, []string{call("prepare_database", user, "/srv/pg"), call("make_private", user, "/etc/db.yml")}, nil)
	}
}
