//go:build linux

package preview_test

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestMissingUnitsContainersAndServersGetAWarning(t *testing.T) {
	const (
		play      = "- hosts: etcd\n  tasks:\n  - "
		inventory = "\n-- book/hosts.ini --\n[etcd]\nm1\n[etcd:vars]\nvip = \"192.0.2.100\"\n"
	)
	withoutEngine(t)
	for name, c := range map[string]struct{ cluster, file, text, want string }{
		"a unit for a static Pod": {"kubeadm", "a.sh", "ssh m1 sudo systemctl restart kubelet etcd.service", "the hosts have no unit etcd: a.sh:1\n"},
		"a misspelled unit":       {"systemd", "a.sh", "ssh m1 service ectd stop", "the hosts have no unit ectd: a.sh:1\n"},
		"a unit in a module":      {"kubeadm", "a.yml", play + "service: name=etcd state=stopped", "the hosts have no unit etcd: a.yml:3\n"},
		"the right unit":          {"systemd", "a.sh", "ssh m1 systemctl stop etcd cron", ""},
		"an ignored unit":         {"kubeadm", "a.sh", "ssh m1 'systemctl stop etcd || true'", ""},
		"a unit that is tested":   {"kubeadm", "a.sh", "ssh m1 'if systemctl is-active etcd; then systemctl stop etcd; fi'", ""},
		"a file that is tested":   {"kubeadm", "a.sh", "ssh m1 '[ -f /etc/systemd/system/etcd.service ] && systemctl stop etcd'", ""},
		"a unit that is copied":   {"kubeadm", "a.sh", "ssh m1 'cp etcd.service /etc/systemd/system; systemctl start etcd'", ""},
		"a conditional block":     {"kubeadm", "a.yml", play + "{when: on_host, block: [command: systemctl stop etcd]}", ""},

		"a misspelled container": {"docker", "a.sh", "ssh m1 docker stop ectd", "the hosts have no container ectd: a.sh:1\n"},
		"the right container":    {"docker", "a.sh", "ssh m1 docker stop etcd app", ""},
		"a renamed container":    {"docker", "a.sh", "ssh m1 'docker rename etcd etc; docker stop etc'", ""},

		"a virtual address":  {"kubeadm", "a.yml", play + "wait_for: {host: '{{ vip }}', port: 6443}" + inventory, "the drill cannot reach 192.0.2.100: a.yml:3\n"},
		"a host's own value": {"kubeadm", "a.yml", play + "wait_for: {host: '{{ vip }}', port: 6443}" + inventory + "[more]\nm1 vip=m1", ""},
		"a health check":     {"systemd", "a.sh", "curl -f https://me:secret@lb.example.org/health", "the drill cannot reach lb.example.org: a.sh:1\n"},
		"the drill's hosts":  {"systemd", "a.sh", "curl http://m1:2379/health http://127.0.0.1:2381/health http://$HOST/health", ""},
		"a wait for absence": {"systemd", "a.yml", play + "wait_for: {host: 192.0.2.100, port: 6443, state: stopped}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			enter(t, "-- book/"+c.file+" --\n"+c.text)
			if got := warnings(t, container.Options{}, c.cluster, "book/"+c.file, runbook.Options{}); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
