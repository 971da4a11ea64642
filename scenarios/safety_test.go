package scenarios_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// shortRestore holds, with the hazard that it catches.
var shortRestore = realDrill{
	name: "peer URL localhost", scenario: "data-lost", cluster: "kubeadm", runbook: "short-restore.md", flags: "--members 1 --on m1", catches: "peer-url-kept",
}

func safetyCases() (cases []drillCase) {
	for _, c := range []realDrill{
		{name: "no restart", scenario: "data-lost", runbook: "forgotten-drop-in.sh", flags: "--members 1 --on each", says: "unit:Restart was on-failure and is now no"},
		{name: "readable keys", scenario: "certificates-expired", runbook: "readable-keys.sh", says: "every user of the host can read this private key"},
		{name: "firewall rule left", scenario: "quorum-lost", runbook: "fence-clients.sh", flags: "--arg m1 --arg m2", says: "on m3, firewall was absent"},
	} {
		c.cluster, c.catches = "systemd", "as-safe-as-before"
		cases = append(cases, c.asCase())
	}
	return append(cases, shortRestore.asCase().expecting(func(report reports.Report) {
		expectHeld(report)
		expectFinding(report, shortRestore.catches, harness.Violated, "--initial-advertise-peer-urls http://m1:2380")
	}))
}
