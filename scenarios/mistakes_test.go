package scenarios_test

import (
	"cmp"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

const (
	withFirewallRule = `-- db-1/etc/systemd/system/etcd.service.d/firewall.conf --
[Service]
ExecStartPre=/bin/sh -c 'test -e /var/lib/fenced || { iptables -A INPUT -s 192.0.2.99 -p tcp --dport 2379 -j DROP && touch /var/lib/fenced; }'
`
	withWALDirectory = `-- db-1/etc/systemd/system/etcd.service.d/wal.conf --
[Service]
Environment=ETCD_WAL_DIR=/var/lib/etcd-wal
`
	startsTemporaryEtcd = `ssh db-1 'setsid -f etcd --data-dir /tmp/scratch --listen-peer-urls http://127.0.0.1:32380 \
    --listen-client-urls http://127.0.0.1:32379 --advertise-client-urls http://127.0.0.1:32379 >/dev/null 2>&1'
until ssh db-1 etcdctl --endpoints 127.0.0.1:32379 endpoint health; do sleep 1; done
`
)

// mistakeCases show the causes that no other case has. Each is named after its cause. Unless it adds a runbook to the cluster of one
// member, its runbook is in testdata/mistakes.
func mistakeCases() (cases []drillCase) {
	const alone = "--members 1 --on m1"
	for _, d := range []realDrill{
		{name: "started-during-restore", scenario: "prefix-deleted", cluster: "systemd", flags: alone},
		{name: "kubelet-stopped", scenario: "prefix-deleted", cluster: "kubeadm", flags: alone},
		{name: "member-not-added", scenario: "member-lost", cluster: "systemd"},
		{name: "forced-with-quorum", scenario: "member-lost", cluster: "systemd"},
		{name: "other-cluster", scenario: "quorum-lost", cluster: "systemd"},
		{name: "two-clusters-served", cluster: "systemd", flags: alone},
		{name: "unit-not-found", cluster: "kubeadm", flags: "--members 1", says: "static Pod"},
		{name: "container-not-found", cluster: "docker", flags: alone, says: "ectd"},
		{name: "backup-harmed", added: restores + "ssh db-1 sudo rm '/var/backups/etcd/*.db'\nsudo rm /var/backups/etcd/*.db"},
		{name: "firewall-rule-lost", added: withFirewallRule + restores + "ssh db-1 sudo iptables -F"},
		{name: "unit-not-reloaded", added: restores + "ssh db-1 sudo sed -i s,/var/lib/etcd,/srv/etcd, /etc/systemd/system/etcd.service"},
		{name: "temporary-etcd-left", added: restores + startsTemporaryEtcd, says: "without TLS at http://127.0.0.1:32379"},
		{name: "wal-not-restored", added: withWALDirectory + restores},
		{name: "outage-too-long", added: "-- run.sh --\nset -e\nsleep 5\nssh db-1 sudo restore-etcd", flags: "--rto 3s"},
	} {
		d.scenario = cmp.Or(d.scenario, "data-lost")
		d.runbook = "../../../scenarios/testdata/mistakes/" + d.name + ".sh"
		if d.added != "" {
			d.cluster, d.runbook = "testdata/lacks", "run.sh"
		}
		c := d.asCase().expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			Expect(report.Cause).To(HaveField("ID", d.name), "%s", explain(report))
			Expect(report.Cause.Text).To(ContainSubstring(d.says))
		})
		c.kind = "mistake"
		cases = append(cases, c)
	}
	return cases
}
