package scenarios_test

import (
	"cmp"
)

// installerCases are named after a directory of fixtures/clusters/testdata, with the files that an installer or an upgrade leaves on nodes.
func installerCases() (cases []drillCase) {
	for _, c := range []realDrill{
		{name: "slow-check"},
		{name: "kubeadm-upgraded"},
		{name: "kubeadm-rolled", runbook: "../kubeadm-upgraded/restore.sh"},
		{name: "rke2-var-only"},
		{name: "ionice"},
		{name: "wrapped"},
		{name: "exec-shell", catches: "procedure-completed", says: `"sh": executable file not found`},
	} {
		c.scenario, c.cluster, c.runbook, c.flags = "quorum-lost", "testdata/"+c.name, cmp.Or(c.runbook, "restore.sh"), "--on each"
		cases = append(cases, c.asCase())
	}
	return cases
}
