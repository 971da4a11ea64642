package scenarios_test

import (
	"cmp"
)

const (
	withAuth     = "-- cluster.yaml --\nauth: password\n"
	withPassword = withAuth + "passwords: {root: made-up-7}\n"
	// restores begins the runbook run.sh for testdata/lacks.
	restores = "-- run.sh --\nset -e\nssh db-1 sudo restore-etcd\n"

	withShop        = "-- cluster.yaml --\nhosts: {web-1: {units: [shop]}}\n"
	withFailingUnit = `-- db-1/etc/systemd/system/app.service --
[Service]
ExecStart=/usr/bin/python3 /opt/app.py
Restart=always
[Install]
WantedBy=multi-user.target
`
	withAPIServer = `-- cp-1/etc/kubernetes/manifests/kube-apiserver.yaml --
apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system}
spec: {containers: [{name: kube-apiserver, image: kube-apiserver, command: [kube-apiserver]}]}
`
)

// clusterCases are on clusters with more than etcd.
func clusterCases() (cases []drillCase) {
	for _, c := range []realDrill{
		{name: "passwords, other units, IPv6 and an ssh port", scenario: "quorum-lost", cluster: "auth", runbook: "restore.sh"},
		{name: "ssh to a host that is cut off", scenario: "etcd-partition-minority", cluster: "auth", flags: "--within 90s",
			added: "-- run.sh --\nset -e\nssh db-1 ssh db-3 true\nfiredrill host heal m3"},
		{name: "users by certificate", scenario: "quorum-lost", cluster: "tls", runbook: "restore.sh", added: "-- cluster.yaml --\nauth: certificate\n"},
		{name: "authentication was on already", runbook: "auth.sh", flags: "--on db-1", added: withAuth},
		{name: "authentication left off", added: withPassword + restores + "ssh db-1 etcdctl --user root:made-up-7 auth disable",
			catches: "users-bind", detail: "authentication is disabled"},

		{name: "unit left stopped", added: withShop + restores + "ssh web-1 sudo systemctl stop shop", catches: "components-running", detail: "shop on web-1 stopped"},
		{name: "unit left in a crash loop", added: withFailingUnit + "[Service]\nRestartSec=60\n-- db-1/opt/app.py --\nimport signal; signal.pause()\n" +
			restores + "ssh db-1 'sudo rm /opt/app.py; sudo systemctl restart app'", catches: "components-running", detail: "app on m1 stopped"},
		{name: "unit left disabled", added: withShop + restores + "ssh web-1 sudo systemctl disable shop", catches: "components-running", detail: "shop on web-1 disabled"},
		{name: "Pod of another node left parked", added: withAPIServer + restores + "ssh cp-1 sudo mv /etc/kubernetes/manifests/kube-apiserver.yaml /root",
			catches: "components-running", detail: "kube-apiserver on cp-1 stopped"},
		{name: "unit that does not stay up", scenario: "quorum-lost", added: withFailingUnit + restores + "ssh db-1 sudo systemctl reload app"},
		{name: "kubelet stopped by a playbook", runbook: "kubelet.yml"},
	} {
		c.scenario, c.cluster, c.runbook = cmp.Or(c.scenario, "data-lost"), cmp.Or(c.cluster, "testdata/lacks"), cmp.Or(c.runbook, "run.sh")
		cases = append(cases, c.asCase())
	}
	return cases
}

// oneNodeCases have runbooks for one node.
func oneNodeCases() (cases []drillCase) {
	const completed, pod, unit = "procedure-completed", "testdata/one-node", "testdata/lacks"
	for _, c := range []realDrill{
		{cluster: pod, runbook: "look.md", flags: "--on cp-1"},
		{cluster: pod, runbook: "sudo-star-by-ssh.md", catches: completed, says: "not empty"},
		{cluster: pod, runbook: "in-the-container.md", scenario: "prefix-deleted", flags: "--on cp-1", catches: completed, says: `"sh": executable file not found`},
		{cluster: unit, runbook: "starts-empty.sh", flags: "--on db-1 --complication backup-damaged", catches: stillThere, says: "etcd started without data"},
		{cluster: unit, runbook: "wrong-import.yml", catches: completed, detail: "pause.yaml"},
	} {
		c.name, c.scenario = c.runbook, cmp.Or(c.scenario, "data-lost")
		cases = append(cases, c.asCase())
	}
	return cases
}
