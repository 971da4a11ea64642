package scenarios_test

import (
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
)

var _ = Describe("a full disk", func() {
	disaster := named("disk-full")
	for _, c := range []realDrill{
		{name: "old logs deleted", cluster: "systemd", runbook: "free-disk-space.sh"},
		{name: "old logs deleted under a kubelet", cluster: "kubeadm", runbook: "free-disk-space.sh"},
		{name: "write-ahead log deleted", cluster: "systemd", runbook: "deletes-wal.sh", catches: "wal-kept", detail: "m3"},
	} {
		c.scenario = disaster.Name
		c.declare()
	}

	It("is freed by a team", labels("gameday", disaster.Name, runtimes()[0], disaster), func(ctx SpecContext) {
		runtimes()[0].mustSupport(disaster)
		teamRecovers(ctx, disaster.Name, filepath.Join(fixtures, "runbooks", "openshift-disk-full.sh"))
	}, SpecTimeout(2*specDeadline))
})
