package scenarios_test

import (
	"fmt"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// core lists the drills of `make test` as "kind name on runtime". Together they reach every collector and every
// trial. All other specs run in `make test-all`.
var core = []string{
	"scenario kubeadm-force-new-cluster on process",
	"scenario etcd-snapshot-restore-auth on process",
	"scenario etcd-member-replace on process",
	"scenario rke-restore-new-nodes on process",
	"scenario dcos-1-install-failure on process",
	"scenario etcd-partition-minority on process",
	"scenario etcd-power-cut on process",
	"scenario rancher-healthy-stop on process",
	"scenario etcd-snapshot-restore on container",

	"control different-snapshot-on-one-member on process",
	"control restored-without-bump on process",
	"control flag-left-behind on process",
	"control member-left-unstarted on process",
	"control the-dead-return on process",
	"control talos-wiped-before-the-check on process",

	"runbook etcd on process",
	"runbook data-dir-without-a-volume on process",
	"runbook stops-etcd-later on process",

	"real ssh on container",

	"gameday by-the-book on process",
}

// sliceCount is the number of slices into which the specs outside the core are dealt. SLICES in .ci/test.mk agrees.
const sliceCount = 16

// labelled lists the specs in the order in which they are declared, as core names them.
var labelled []string

// labels returns the labels of a spec that drills s: its kind, its runtime, the scenario's name and labels (the first is
// its document), and either "core" or the spec's slice.
func labels(kind, name string, rt place, s harness.Scenario) Labels {
	spec := fmt.Sprintf("%s %s on %s", kind, name, rt.name)
	tier := fmt.Sprintf("slice-%d", len(labelled)%sliceCount)
	if slices.Contains(core, spec) {
		tier = "core"
	}
	labelled = append(labelled, spec)
	return append(Labels{tier, kind, rt.name, s.Name}, s.Labels...)
}

var _ = It("the core names only specs that exist", Label("core"), func() {
	Expect(labelled).To(ContainElements(core))
})
