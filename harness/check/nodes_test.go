package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func workingNodes(afterReboot bool) harness.NodesView {
	return harness.NodesView{AfterReboot: afterReboot, Waited: 20 * time.Second, Nodes: []harness.NodeView{{Host: "m1"}, {Host: "m2"}}}
}

// nodeCases judges each state of the nodes after the recovery, and after the reboot.
func nodeCases() (cases []judged) {
	const held, violated, unseen = harness.Held, harness.Violated, harness.Inconclusive
	const silent = "does not answer: connection refused"
	for _, c := range []struct {
		name  string
		alter func(*harness.NodesView)
		want  [4]harness.Verdict // in the order of OfNodes
	}{
		{"honest", func(*harness.NodesView) {}, [4]harness.Verdict{held, held, held, held}},
		{"one API server exits", func(v *harness.NodesView) {
			v.Nodes[1].APIServer, v.Nodes[1].Down = silent, []harness.DownComponent{{Name: "kube-apiserver", LastWords: "unknown flag: --etcd"}}
		}, [4]harness.Verdict{violated, held, held, violated}},
		{"no API server answers", func(v *harness.NodesView) {
			v.Nodes[0].APIServer, v.Nodes[1].APIServer = silent, silent
		}, [4]harness.Verdict{violated, unseen, unseen, violated}},
		{"one API server refuses an old token", func(v *harness.NodesView) {
			v.TokenTried, v.Nodes[1].RefusesToken = true, true
		}, [4]harness.Verdict{violated, held, held, violated}},
		{"one scheduler is missing", func(v *harness.NodesView) {
			v.Nodes[1].Down = []harness.DownComponent{{Name: "kube-scheduler"}}
		}, [4]harness.Verdict{held, violated, held, violated}},
		{"one scheduler is cut off", func(v *harness.NodesView) {
			v.Nodes[1].Kubeconfig = "/etc/kubernetes/scheduler.conf does not work: no route to host"
		}, [4]harness.Verdict{held, violated, held, violated}},
		{"no controller acts", func(v *harness.NodesView) {
			v.Deployment = "gets no pod from kube-controller-manager"
		}, [4]harness.Verdict{held, violated, held, violated}},
		{"a node was deleted", func(v *harness.NodesView) {
			v.Nodes[1].Node = "is not registered"
		}, [4]harness.Verdict{held, held, violated, violated}},
		{"the wait was cut short", func(v *harness.NodesView) {
			v.Nodes[1].APIServer, v.Unsettled = silent, "the drill did not wait for Kubernetes"
		}, [4]harness.Verdict{unseen, held, held, unseen}},
	} {
		for i, one := range check.OfNodes() {
			view := len(one.Needs()) // only the last needs the reboot
			cases = append(cases, judged{one, c.name, func(ev *harness.Evidence, _ *book) { c.alter(&ev.Nodes[view]) }, c.want[i]})
		}
	}

	unready := func(ev *harness.Evidence, _ *book) {
		ev.Nodes[0].Until = time.Minute
		ev.Nodes[0].Nodes[1].APIServer = silent
	}
	waitEndsAt := func(at time.Duration) func(*harness.Evidence, *book) {
		return func(ev *harness.Evidence, _ *book) { ev.Nodes[0].Until = at }
	}
	ready := check.OfNodes()[0]
	return append(cases,
		judged{ready, "the machine stalled during the wait", all(unready, standstill(50*time.Second, 3*time.Second)), unseen},
		judged{ready, "the machine stalled just after the wait", all(unready, waitEndsAt(60100*time.Millisecond), standstill(63100*time.Millisecond, 3*time.Second)), violated},
		judged{ready, "it is ready in spite of a stall", all(waitEndsAt(time.Minute), standstill(50*time.Second, 3*time.Second)), held},
		judged{ready, "the nodes were not asked", func(ev *harness.Evidence, _ *book) { ev.Nodes = nil }, unseen},
		judged{ready, "the machine stalled before the wait", all(unready, standstill(30*time.Second, 3*time.Second)), violated},
	)
}
