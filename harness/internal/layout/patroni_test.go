package layout

import (
	"fmt"
	"strings"
	"testing"
)

func TestPatronisAreReadFromUnitsSettingsAndVariables(t *testing.T) {
	const usual = "scope: orders\nname: a\netcd3: {host: n1}\n"
	file := func(name, text string) string { return "-- pg/" + name + " --\n" + text + "\n" }
	declared := func(unit string) string { return yamlFile("hosts: {pg: {etcd: false, units: [" + unit + "]}}") }
	own := func(lines string) string { return declared("db") + otherUnit("pg/db.service", lines) }
	packaged := func(text string) string { return declared("patroni") + file("etc/patroni/config.yml", text) }

	for name, c := range map[string]struct{ archive, want string }{
		"the package's unit": {packaged(usual), "/service/orders a pg patroni.service /etc/patroni/config.yml [http://n1:2379] :"},
		"the package's template": {declared("patroni@15-main") + file("etc/patroni/15-main.yml", usual+"namespace: //db/"),
			"/db/orders a pg patroni@15-main.service /etc/patroni/15-main.yml [http://n1:2379] :"},
		"a drop-in for the package's unit": {packaged(usual) + file("etc/systemd/system/patroni.service.d/a.conf", "[Service]\nEnvironment=PATRONI_NAME=%H"),
			"/service/orders pg pg patroni.service /etc/patroni/config.yml [http://n1:2379] :"},
		"on a member": {yamlFile("hosts: {n1: {units: [patroni]}}") + "-- n1/etc/patroni/config.yml --\n" + usual,
			"/service/orders a m1 patroni.service /etc/patroni/config.yml [http://n1:2379] :"},
		"a directory": {own("ExecStart=/opt/venv/bin/python3 /opt/venv/bin/patroni /etc/db/") + file("etc/db/1.yaml", usual+"consul: {host: c}") +
			file("etc/db/2.yml", "consul:\netcd3: {hosts: [n1:1, n2], protocol: https, username: u, password: 0123}") + file("etc/db/3.bak", "scope: old"),
			"/service/orders a pg db.service /etc/db [https://n1:1 https://n2:2379] u:0123"},
		"only variables": {own("EnvironmentFile=/etc/db.env\nEnvironment=PATRONI_SCOPE=s PATRONI_NAME=b\nExecStart=/usr/bin/patroni") +
			file("etc/db.env", "PATRONI_ETCD3_HOSTS=\"'n1:1','n2:2'\"\nPATRONI_ETCD3_USERNAME=u\nPATRONI_ETCD3_PASSWORD=p\nPATRONI_NAMESPACE=x"),
			"/x/s b pg db.service  [http://n1:1 http://n2:2] u:p"},
		"a script and a URL": {own("ExecStart=/opt/run") + file("opt/run", "#!/bin/sh\nexec patroni /etc/p.yml") + file("etc/p.yml", "scope: s\nname: a\netcd3: {url: 'https://u:p@n1'}"),
			"/service/s a pg db.service /etc/p.yml [https://n1:2379] u:p"},
		"another program": {own("ExecStart=/usr/bin/exporter --user patroni"), ""},
		"another store":   {packaged(usual + "consul: {host: c}"), "keeps its state in consul, not in etcd"},
		"the v2 API":      {packaged("scope: s\nname: a\netcd: {host: n1}"), "uses etcd's v2 API (the section etcd, not etcd3), whose keys are in no snapshot"},
		"no settings":     {declared("patroni"), "has settings that cannot be read: /etc/patroni/config.yml is missing"},
		"invalid YAML":    {packaged("password: [a"), "has settings that cannot be read: /etc/patroni/config.yml is not valid YAML"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, unit(loneEtcd)+c.archive)
			cluster := load(t, "c", 1)
			var got []string
			for _, patroni := range cluster.Patronis() {
				for _, p := range patroni.Nodes {
					got = append(got, fmt.Sprintf("%s %s %s %s %s %v %s:%s", patroni.Prefix, p.Name, p.Host, p.Unit, p.SettingsPath, p.Endpoints, p.EtcdUser, p.EtcdPassword))
				}
			}
			for _, m := range cluster.Hosts() {
				for _, p := range m.PatroniNodes() {
					got = append(got, p.Unsupported)
				}
			}
			if got := strings.Join(got, ""); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
