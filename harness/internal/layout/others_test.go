package layout

import (
	"fmt"
	"strings"
	"testing"
)

const loneEtcd = "ExecStart=/usr/bin/etcd --name n1 --data-dir /var/lib/etcd"

func otherUnit(name, lines string) string {
	return "-- " + strings.Replace(name, "/", "/etc/systemd/system/", 1) + " --\n[Service]\n" + lines + "\n"
}

func yamlFile(lines string) string { return "-- cluster.yaml --\n" + lines + "\n" }

// hostsOf describes the hosts of a cluster, with their units.
func hostsOf(c *Cluster) string {
	var hosts []string
	for _, m := range c.Hosts() {
		text := m.Host
		for _, s := range m.Services {
			text += fmt.Sprintf(" %s(%s)", s.Unit, strings.Join(append([]string{s.Program}, s.Dependencies...), " "))
		}
		hosts = append(hosts, strings.Join(append([]string{text}, m.StandIns...), " "))
	}
	return strings.Join(hosts, "; ")
}

func TestOtherHostsAndUnits(t *testing.T) {
	for name, c := range map[string]struct{ archive, want string }{
		"listed without files": {yamlFile("hosts: {worker-1: {address: 192.0.2.21}}"), "m1; worker-1"},
		"only a kubelet":       {otherUnit("Node.example/kubelet.service", "ExecStart=/usr/bin/kubelet"), "m1; node kubelet.service"},
		"unusable name":        {yamlFile("hosts: {web_1: {}}"), "m1; other-1"},
		"named unit of etcd":   {yamlFile("unit: etcd") + otherUnit("web/shop.service", "Type=notify\nExecStart=/opt/shop"), "m1; web shop.service(/opt/shop)"},
		"known dependencies": {otherUnit("n1/api.service", "Restart=on-failure\nExecStart=-/opt/api\n[Unit]\nRequires=etcd.service docker.socket\n[Install]\nWantedBy=multi-user.target"),
			"m1 api.service(/opt/api Requires=etcd.service)"},
		"jobs": {otherUnit("n1/a.service", "Type=oneshot\nExecStart=/opt/a") + otherUnit("n1/b.service", "Restart=on-failure\nExecStart=/opt/b") + otherUnit("n1/e.service", "ExecStart=/opt/backup.sh") + otherUnit("n1/b.timer", "") +
			otherUnit("n1/c.service", "ExecStart=/bin/sh -c 'rm -r /var/lib/etcd'") + otherUnit("n1/d.service", "Restart=always\n"+loneEtcd), "m1"},
		"listed units": {otherUnit("all/a.service", "Restart=always\nExecStart=/opt/a") + yamlFile("units: [docker]\nhosts: {n1: {units: [etcd, kubelet]}, w: {units: []}}"),
			"m1 docker.service() a.service(/opt/a) kubelet.service; w docker.service()"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, unit(loneEtcd)+c.archive)
			if got := hostsOf(load(t, "c", 1)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAHostWithoutEtcdGetsNoSharedUnitOfEtcd(t *testing.T) {
	c := load(t, samples+"auth", 3)
	if files := c.Others[0].Files; len(files) != 1 || files[0].Path != "/etc/systemd/system/shop.service" {
		t.Errorf("got %v, want only shop.service", files)
	}
	got := fmt.Sprint(c.SSHPort, c.Members[1].Address, c.Members[1].IPv6, c.Auth.Passwords, c.Auth.ByCertificate)
	if want := "2222 192.0.2.12 [2001:db8::12] map[root:made-up-7] false"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWrongHostsAndLoginsAreRefused(t *testing.T) {
	for want, archive := range map[string]string{
		"c/n2 has neither etcd.service":         unit(loneEtcd+" --initial-cluster n1=http://localhost:2380,two=http://n2:2380") + yamlFile("hosts: {n2: {}}"),
		"c/n3 has neither etcd.service":         unit(loneEtcd) + yamlFile("hosts: {n3: {etcd: true}}"),
		"if n2 does not run etcd":               unit(loneEtcd+"\nEnvironmentFile=/etc/e") + "-- n1/etc/e --\n-- n2/etc/e --\n",
		`"a -v" is not a valid user name`:       unit(loneEtcd) + yamlFile("hosts: {n1: {ssh-login: {user: a -v}}}"),
		`"ssh" is not a port`:                   unit(loneEtcd) + yamlFile("hosts: {n1: {ssh-login: {port: ssh}}}"),
		"2379, which is the ssh port":           unit(loneEtcd) + yamlFile("hosts: {n1: {ssh-login: {port: 2379}}}"),
		"which is the ssh port":                 unit(loneEtcd) + yamlFile("ssh-port: 2379"),
		"every node has `etcd: false`":          unit(loneEtcd) + yamlFile("hosts: {n1: {etcd: false}}"),
		"c: v is used by both v and w":          unit(loneEtcd) + yamlFile("hosts: {v: {}, w: {aliases: [v]}}"),
		"has 10 nodes without etcd":             unit(loneEtcd) + yamlFile("hosts: {a, b, c, d, e, f, g, h, i, j}"),
		`cluster.yaml:1: "70000" is not a port`: unit(loneEtcd) + yamlFile("ssh-port: 70000"),
		"use none, password or certificate":     unit(loneEtcd) + yamlFile("auth: true"),
		"n1 does not set client-cert-auth":      unit(loneEtcd) + yamlFile("auth: certificate"),
		`"root" is not a user with a password`:  unit(loneEtcd) + yamlFile("passwords: {root: }"),
		`"a; b" is not the name of a service`:   unit(loneEtcd) + yamlFile("units: [a; b]"),
		"clients also require an IPv4 URL":      unit(loneEtcd + " --advertise-client-urls http://[2001:db8::1]:2379"),
	} {
		t.Chdir(t.TempDir())
		write(t, archive)
		if _, err := Load("c", 0, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
