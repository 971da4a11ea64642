package harness

import (
	"slices"
	"time"
)

// NodesView is the state of the control plane on Kubernetes nodes, recorded once Kubernetes worked or had stopped making
// progress.
type NodesView struct {
	AfterReboot bool          `json:"after_reboot,omitempty"` // false for the view after the recovery
	Waited      time.Duration `json:"waited_ns"`
	Until       time.Duration `json:"until_ns,omitempty"` // the end of the wait; absent in evidence of older versions
	Nodes       []NodeView    `json:"nodes"`
	// Deployment says why a new Deployment has no scheduled pod; "" if it has, or if no API server works.
	Deployment string `json:"deployment,omitempty"`
	// TokenTried is true if each API server that works was shown the token of a service account from before the disaster.
	TokenTried bool `json:"token_tried,omitempty"`
	// Unsettled explains why the problems in this view may be transient. If it is set, they make a check inconclusive instead
	// of failing it.
	Unsettled string `json:"unsettled,omitempty"`
}

// NodeView is one node of the control plane.
type NodeView struct {
	Host string `json:"host"`
	// APIServer says why the node's API server does not work; "" if it is ready, and writes to the recovered etcd.
	APIServer string `json:"api_server,omitempty"`
	// RefusesToken is true if its API server works, but refuses the token of a service account from before the disaster.
	RefusesToken bool `json:"refuses_token,omitempty"`
	// Node says why the node or a Pod of its control plane is not Ready; "" if all are, or if no API server works.
	Node string `json:"node,omitempty"`
	// Kubeconfig says why its controller manager or its scheduler cannot connect; "" if they can, or if its API server does not work.
	Kubeconfig string `json:"kubeconfig,omitempty"`
	// Down has the programs of the control plane that do not run, or that keep exiting.
	Down []DownComponent `json:"down,omitempty"`
}

// DownComponent is a program of the control plane that does not run.
type DownComponent struct {
	Name      string `json:"name"`
	LastWords string `json:"last_words,omitempty"` // the last container's exit message, if any
}

// Works reports whether the view has nodes, and no problem.
func (v NodesView) Works() bool {
	hasProblem := func(n NodeView) bool {
		return n.APIServer != "" || n.RefusesToken || n.Node != "" || n.Kubeconfig != "" || len(n.Down) > 0
	}
	return len(v.Nodes) > 0 && v.Deployment == "" && !slices.ContainsFunc(v.Nodes, hasProblem)
}
