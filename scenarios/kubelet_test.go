package scenarios_test

import . "github.com/onsi/ginkgo/v2"

var _ = Describe("with a kubelet beside etcd's unit", func() {
	for _, c := range []realDrill{
		{name: "kubelet left stopped", catches: "components-running", detail: "kubelet on m1 stopped"},
		{name: "kubelet left disabled", catches: "as-safe-as-before", detail: "the kubelet does not start after a reboot"},
	} {
		c.scenario, c.cluster, c.runbook, c.flags = "quorum-lost", "testdata/wrapped", "forgets-kubelet.sh", "--on each"
		c.declare()
	}
})
