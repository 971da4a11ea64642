package scenarios_test

import (
	"cmp"

	. "github.com/onsi/ginkgo/v2"
)

const (
	oneNode    = "--members 1 --on each"
	singleNode = "testdata/one-node"
	threeNodes = "testdata/three-nodes"
)

// nodeDrills run with --kubernetes, by default on --cluster kubeadm. The first is in CI.
var nodeDrills = []realDrill{
	{name: "restore of one node", scenario: "quorum-lost", runbook: "nodes-restore.sh", flags: oneNode},
	{name: "two nodes join again", scenario: "quorum-lost", runbook: "nodes-rejoin.md"},
	{name: "new address of a node", scenario: "addresses-changed", runbook: "nodes-new-addresses.sh", flags: oneNode},
	{name: "full disk of a node", scenario: "disk-full", runbook: "nodes-free-disk-space.sh", flags: oneNode},
	{name: "page that restores", scenario: "quorum-lost", cluster: threeNodes, runbook: "kubeadm-restore.md"},
	{name: "page that replaces a member", scenario: "member-lost", cluster: threeNodes, runbook: "kubeadm-replace-member.md"},
	{name: "page that renews", scenario: "certificates-expired", cluster: threeNodes, runbook: "kubeadm-renew.md", flags: "--on each"},

	{name: "page that breaks the API server", scenario: "data-lost", cluster: singleNode, runbook: "api-server-broken.md", flags: "--on cp-1",
		catches: "api-servers-ready", says: "127.0.0.1:12379"},
	{name: "wrong port for etcd", scenario: "quorum-lost", runbook: "nodes-wrong-etcd-port.sh", flags: oneNode, catches: "api-servers-ready", says: "127.0.0.1:12379"},
	{name: "wrong flag of the scheduler", scenario: "quorum-lost", runbook: "nodes-wrong-scheduler-flag.sh", flags: oneNode, catches: "controllers-act", says: "unknown flag"},
	{name: "wrong port for the kubelet", scenario: "quorum-lost", runbook: "nodes-wrong-kubelet-port.sh", flags: oneNode, catches: "nodes-ready", says: "no heartbeat"},
	{name: "key of the API server removed", scenario: "quorum-lost", runbook: "nodes-removes-key.sh", flags: oneNode, catches: "kubernetes-survives-reboot", says: "sa.pub"},
}

var _ = Describe("on real nodes", func() {
	for i, c := range nodeDrills {
		// A node needs a core, so only the drills of one node run side by side.
		var tier []any
		switch {
		case i == 0:
			tier = []any{Label("first-node"), Serial}
		case c.flags == oneNode || c.cluster == singleNode:
			tier = []any{Label("more-nodes")}
		default:
			tier = []any{Label("more-nodes"), Serial}
		}
		c.cluster, c.flags = cmp.Or(c.cluster, "kubeadm"), c.flags+" --kubernetes"
		It(c.name+": "+c.scenario, Label("control-plane"), tier, func(ctx SpecContext) {
			needKubernetes()
			c.run(ctx)
		}, SpecTimeout(4*specDeadline))
	}
})
