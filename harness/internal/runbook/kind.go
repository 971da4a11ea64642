package runbook

import (
	"fmt"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Kind is the format of a runbook: a *Script, a *Playbook or a *Page (Markdown). Its String is "script", "playbook" or "page".
type Kind interface {
	fmt.Stringer

	// read fills in the kind from a runbook whose project is known. It refuses options that are for another kind.
	read(r *Runbook, c *layout.Cluster) error
	// code returns the part of the source to search for paths relative to the working directory.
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

// IsForReading reports whether people follow the runbook step by step, instead of running it with one command.
func (r *Runbook) IsForReading() bool {
	_, isPage := r.Kind.(*Page)
	return isPage
}

// Preview holds the parts of a dry run that depend on the kind of runbook.
type Preview struct {
	Runs     string    // what runs where, as in "a script on m1"
	Page     page.Page // the parsed blocks of a Markdown runbook
	Proposes bool      // the dry run ends by proposing the flags that the runbook still needs
}

// Preview returns the part of a dry run that depends on the kind of runbook.
func (r *Runbook) Preview() Preview { return r.Kind.preview(r) }

// Calls returns the commands in the runbook and in the scripts that it starts, which may be among its own files or the
// cluster's.
func (r *Runbook) Calls(c *layout.Cluster) calls.Found { return r.Kind.calls(r.start(), c) }

// ProposedCalls is like Calls, for the Markdown blocks that would run with the flags that the dry run proposes.
func (r *Runbook) ProposedCalls(c *layout.Cluster) calls.Found {
	return calls.OfPage(r.start(), c, r.Preview().Page.Proposed)
}

// ProposedCallsIn is like ProposedCalls with another --workdir, so that a dry run can test a directory before it proposes it.
func (r *Runbook) ProposedCallsIn(c *layout.Cluster, workdir string) calls.Found {
	other := *r
	other.Workdir = workdir
	return other.ProposedCalls(c)
}

func (r *Runbook) start() calls.Start {
	return calls.Start{
		Files: r.Files, Dir: Dir, Name: r.Name, Installed: r.Installed, Workdir: r.Workdir,
		Args: r.Options.Args, On: r.Options.On, Variables: r.Variables(),
		Destinations: []string{VictimAddress, SurvivorAddress, Replacement, ReplacementAddress},
	}
}

// refusePageOptions returns an error if any option is set that applies only to Markdown runbooks.
func (r *Runbook) refusePageOptions() error {
	if o := r.Options; len(o.Set) == 0 && o.Section == "" && !o.BareBlocks && !o.FollowText {
		return nil
	}
	err := hint.Add(fmt.Errorf("--set, --section, --bare-blocks and --follow-text require a Markdown runbook, but %s is a %s", r.Name, r.Kind),
		"use --arg to pass an argument to the runbook")
	return hint.ForOptions(err, "set", "section", "bare-blocks", "follow-text")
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
