package scenarios_test

// kubeletCases have a kubelet beside etcd's unit.
func kubeletCases() (cases []drillCase) {
	for _, c := range []realDrill{
		{name: "kubelet left stopped", catches: "components-running", detail: "kubelet on m1 stopped"},
		{name: "kubelet left disabled", catches: "as-safe-as-before", detail: "the kubelet does not start after a reboot"},
	} {
		c.scenario, c.cluster, c.runbook, c.flags = "quorum-lost", "testdata/wrapped", "forgets-kubelet.sh", "--on each"
		cases = append(cases, c.asCase())
	}
	return cases
}
