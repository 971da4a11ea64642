package runbook

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Playbook is the Kind of an Ansible playbook.
type Playbook struct {
	Argv []string // the command that runs it, without the user's arguments
}

func (*Playbook) String() string { return "playbook" }

func (p *Playbook) read(r *Runbook, _ *layout.Cluster) error {
	if err := r.refusePageOptions(); err != nil {
		return err
	}
	if r.Options.On != "" {
		return hint.ForOptions(hint.Add(fmt.Errorf("--on requires a script or Markdown runbook, but %s is a playbook", r.Name),
			"omit --on: each play specifies its own hosts"), "on")
	}
	p.Argv = []string{"ansible-playbook", r.command()}
	return nil
}

// code returns nothing, because a playbook finds its own files from any directory.
func (*Playbook) code(string) string { return "" }

func (*Playbook) usesAnsible(string) bool { return true }

func (*Playbook) calls(start calls.Start, c *layout.Cluster) calls.Found {
	return calls.OfPlaybook(start, c)
}

func (*Playbook) preview(*Runbook) Preview {
	return Preview{Runs: "a playbook on the workstation"}
}
