package runbook

import (
	"fmt"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/refusal"
)

// Kind is a *Script, a *Playbook or a *Page. Its String is "script", "playbook" or "page".
type Kind interface {
	fmt.Stringer

	// read fills in the kind from a runbook whose project is known. It refuses options that are for another kind.
	read(r *Runbook, c *layout.Cluster) error
	// code returns the text in which the runbook may name files by their paths from its working directory.
	code(source string) string
	usesAnsible(source string) bool
	calls(start calls.Start, c *layout.Cluster) calls.Found
	preview(r *Runbook) Preview
}

// KindOf returns the kind of a runbook by its name.
func KindOf(file string) Kind {
	switch strings.ToLower(path.Ext(file)) {
	case ".md", ".mdx", ".markdown":
		return &Page{}
	case ".yml", ".yaml":
		return &Playbook{}
	}
	return &Script{}
}

// Preview has the words and the checks of a dry run that depend on the kind of runbook.
type Preview struct {
	Runs        string    // as in "a script on m1"
	Page        page.Page // its blocks, if it has any
	Proposes    bool      // the dry run ends with the flags that it still needs
	SyntaxCheck []string  // the command that checks it in the workstation's image, if there is one
	RunsOnce    string    // the program whose command the drill runs once, without a terminal

	// The hints for a command that needs a terminal, that never ends, and that only the hosts have. "": the usual one.
	TerminalHint, EndlessHint, HostsHint string
}

// Preview returns the part of a dry run that depends on the kind of runbook.
func (r *Runbook) Preview() Preview { return r.Kind.preview(r) }

// Calls reads the runbook, and the scripts that it starts among its own files and those of the cluster.
func (r *Runbook) Calls(c *layout.Cluster) calls.Found { return r.Kind.calls(r.start(), c) }

// ProposedCalls is Calls for the blocks that run with the proposed flags.
func (r *Runbook) ProposedCalls(c *layout.Cluster) calls.Found {
	return calls.OfPage(r.start(), c, r.Preview().Page.Proposed)
}

func (r *Runbook) start() calls.Start {
	return calls.Start{
		Files: r.Files, Dir: Dir, Name: r.Name, Installed: r.Installed, Workdir: r.Workdir,
		Args: r.Options.Args, On: r.Options.On, Variables: r.Variables(),
	}
}

const useOn = "these programs are installed only on the hosts: use ssh, or pass --on HOST or --on each"

// refusePageOptions returns an error if a runbook that is no page has the options of one.
func (r *Runbook) refusePageOptions() error {
	if o := r.Options; len(o.Set) == 0 && o.Section == "" && !o.BareBlocks && !o.FollowText {
		return nil
	}
	err := hint.Add(fmt.Errorf("--set, --section, --bare-blocks and --follow-text require a Markdown runbook, but %s is a %s", r.Name, r.Kind), "use --arg to pass an argument to the runbook")
	return refusal.Of(err, "set", "section", "bare-blocks", "follow-text")
}

// machineName returns a value of --on as a part of a sentence.
func machineName(on string) string {
	switch on {
	case "", page.Workstation:
		return "the workstation"
	case page.Each:
		return "each host"
	}
	return on
}
