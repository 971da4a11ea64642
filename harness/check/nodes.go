package check

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OfNodes lists the required checks of a drill on Kubernetes nodes.
func OfNodes() []harness.Check {
	return []harness.Check{apiServersReady{}, controllersAct{}, nodesReady{}, kubernetesSurvivesReboot{}}
}

type apiServersReady struct{ none }

func (apiServersReady) Name() string { return "api-servers-ready" }

func (apiServersReady) Claim() string {
	return "every API server is ready, and writes to the recovered etcd"
}

func (apiServersReady) Judge(ev *harness.Evidence) harness.Result {
	seen := "a write through each API server arrived in etcd"
	if len(ev.Nodes) > 0 && ev.Nodes[0].TokenTried {
		seen += ", and each accepted an existing service account token"
	}
	return judgeNodes(ev, false, seen, brokenAPIServers, refusedTokens)
}

type controllersAct struct{ none }

func (controllersAct) Name() string { return "controllers-act" }

func (controllersAct) Claim() string {
	return "the controller manager and the scheduler run on every node, and process new workloads"
}

func (controllersAct) Judge(ev *harness.Evidence) harness.Result {
	return judgeNodes(ev, false, "a pod was created and scheduled for a new Deployment", idleControllers)
}

type nodesReady struct{ none }

func (nodesReady) Name() string { return "nodes-ready" }
func (nodesReady) Claim() string {
	return "every control plane node is Ready, and so are its Pods"
}

func (nodesReady) Judge(ev *harness.Evidence) harness.Result {
	return judgeNodes(ev, false, "each node is Ready, and its kubelet renews its Lease", unreadyNodes)
}

type kubernetesSurvivesReboot struct{}

func (kubernetesSurvivesReboot) Name() string { return "kubernetes-survives-reboot" }

func (kubernetesSurvivesReboot) Claim() string {
	return "API servers, controllers and nodes work again after a reboot"
}

func (kubernetesSurvivesReboot) Needs() []harness.TrialSpec { return RestartKeepsMembers{}.Needs() }

func (kubernetesSurvivesReboot) Judge(ev *harness.Evidence) harness.Result {
	return judgeNodes(ev, true, "Kubernetes worked again after the reboot", brokenAPIServers, refusedTokens, idleControllers, unreadyNodes)
}

// judgeNodes evaluates the state of the nodes after the recovery, or after the reboot.
func judgeNodes(ev *harness.Evidence, afterReboot bool, seen string, problems ...func(harness.NodesView) []string) harness.Result {
	view, ok := find(ev.Nodes, func(v harness.NodesView) bool { return v.AfterReboot == afterReboot })
	if !ok && afterReboot {
		return notSeen("not tested, because Kubernetes did not work before the reboot, or etcd did not work after it")
	}

	var wrong []string
	for _, of := range problems {
		wrong = append(wrong, of(view)...)
	}

	d, delayExplains := delayOfApplication(ev, view.Until-view.Waited, view.Until)
	switch {
	case len(wrong) > 0 && delayExplains:
		return perhapsBecause(d, wrong[0])
	case len(wrong) > 0 && view.Unsettled != "":
		return notSeen("%s, but %s", wrong[0], view.Unsettled)
	case len(view.Nodes) == 0 && view.Unsettled != "":
		return notSeen("%s", view.Unsettled)
	case len(wrong) == 0 && !hasAPIServer(view):
		return notSeen("no API server could be queried")
	}
	return conclude(wrong, nil, "%s, within %.0f s", seen, view.Waited.Seconds())
}

func hasAPIServer(view harness.NodesView) bool { return len(brokenAPIServers(view)) < len(view.Nodes) }

const apiServer = "kube-apiserver"

func brokenAPIServers(view harness.NodesView) (problems []string) {
	for _, n := range view.Nodes {
		if down, is := find(n.Down, func(c harness.DownComponent) bool { return c.Name == apiServer }); is {
			problems = append(problems, describeDown(down, n.Host))
		} else if n.APIServer != "" {
			problems = append(problems, fmt.Sprintf("%s on %s %s", apiServer, n.Host, n.APIServer))
		}
	}
	return problems
}

func refusedTokens(view harness.NodesView) (problems []string) {
	for _, n := range view.Nodes {
		if n.RefusesToken {
			problems = append(problems, fmt.Sprintf("%s on %s rejects a service account token issued before the disaster", apiServer, n.Host))
		}
	}
	return problems
}

// idleControllers lists the problems of the controller managers and schedulers. It ignores stopped components on nodes whose
// API server is down, because they cannot work there.
func idleControllers(view harness.NodesView) (problems []string) {
	for _, n := range view.Nodes {
		if n.Kubeconfig != "" {
			problems = append(problems, fmt.Sprintf("on %s, %s", n.Host, n.Kubeconfig))
		}
		for _, down := range n.Down {
			if n.APIServer == "" {
				problems = append(problems, describeDown(down, n.Host))
			}
		}
	}
	if view.Deployment != "" {
		problems = append(problems, "a new Deployment "+view.Deployment)
	}
	return problems
}

func unreadyNodes(view harness.NodesView) (problems []string) {
	for _, n := range view.Nodes {
		if n.Node != "" {
			problems = append(problems, fmt.Sprintf("the node %s %s", n.Host, n.Node))
		}
	}
	return problems
}

func describeDown(c harness.DownComponent, host string) string {
	if c.LastWords == "" {
		return fmt.Sprintf("%s on %s is not running", c.Name, host)
	}
	return fmt.Sprintf("%s on %s exits: %s", c.Name, host, c.LastWords)
}
