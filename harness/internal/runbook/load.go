package runbook

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Options mirrors drill.RunbookOptions, which documents the fields.
type Options struct {
	Args    []string
	Input   []string
	Set     map[string]string
	On      string
	Section string

	MoreSections []string
	BareBlocks   bool
	FollowText   bool
	Root         string
	Workdir      string
	Env          []string
	MaskValues   bool
}

// Dir is the directory on the drill's machines to which a runbook's files are copied.
const Dir = "/opt/runbook"

// Runbook is a runbook that can be run on a cluster.
type Runbook struct {
	Kind    Kind
	Name    string // its relative path in Files
	Source  string
	Files   userdir.Copy // its project, or its own directory
	File    harness.RunbookFile
	Options Options  // every Env entry has been expanded to NAME=VALUE
	Hosts   []string // the hosts on which any part of it runs; "" is the workstation

	// StartHosts are the Hosts on which the runbook is started. A Markdown runbook may move on to the others in later steps.
	StartHosts []string
	// GuessedNames are the names under unknown domains by which a Markdown runbook logs in. No name server sees them.
	GuessedNames []string
	// Installed is the runbook's path if the cluster's files already install it on its machines. If it is empty, the copy in
	// Dir runs.
	Installed string
	// Workdir is the absolute path of the directory in which the runbook starts: see WorkdirOn.
	Workdir string
	// Scripts are the shell scripts that it starts or sources, as far as they are found without running it.
	Scripts []CalledScript
	// Values holds the values of placeholders such as {backup}. A drill sets them before each recovery.
	Values Values
	// ProposedBackup is the placeholder of the backup that the disaster needs, or "" if the drill has no backup.
	ProposedBackup string
	// Refusal says which flags a Markdown runbook still needs. If it is not nil, the runbook can only be used for a dry run.
	Refusal error

	inherited []string // the variables, as NAME=VALUE, whose values come from firedrill's environment
	hooks     string   // the user's part of a starter's facts.bash
	lister    userdir.Lister
}

// Load reads a runbook. omit are directories that are not copied with it.
func Load(file string, c *layout.Cluster, o Options, omit ...string) (*Runbook, error) {
	return LoadFor(Backup, file, c, o, omit...)
}

// LoadFor is like Load, for a disaster that needs the backup with this placeholder. needed is "" if the drill has no backup.
func LoadFor(needed, file string, c *layout.Cluster, o Options, omit ...string) (r *Runbook, err error) {
	r = &Runbook{
		Kind: KindOf(file), Name: filepath.Base(file), Options: o, ProposedBackup: needed, lister: userdir.Lister{Cache: c.Cache},
	}
	if info, err := os.Stat(file); err != nil {
		return nil, fmt.Errorf("read the runbook: %w", err)
	} else if !info.Mode().IsRegular() {
		return nil, hint.Add(fmt.Errorf("the runbook %s is not a regular file", file),
			"specify a script, playbook or Markdown file; its directory is copied with it")
	}
	if err = errors.Join(hint.ForOptions(checkEnvironment(o.Env), "env"), checkFilledIn(o), checkPlaceholders(o)); err != nil {
		return nil, err
	}
	if err = r.inheritVariables(); err != nil {
		return nil, hint.ForOptions(err, "env")
	}
	if err = r.readFiles(file, omit); err != nil {
		return nil, err
	}
	r.File = runbookFile(file, r.Source)
	if path.Dir(r.Name) != "." {
		r.File.InProject = r.Name
	}
	if err = r.locate(c); err != nil {
		return nil, err
	}
	if err = r.Kind.read(r, c); err != nil {
		return nil, err
	}
	r.findScripts(c)
	return r, nil
}

// readFiles sets Source, and lists the files that are copied with the runbook.
func (r *Runbook) readFiles(file string, omit []string) (err error) {
	if r.Files, err = r.lister.Around(file, omit...); err != nil {
		return err
	}
	source, err := r.Files.Read(r.Name)
	if err != nil {
		return err
	}
	r.Source = string(source)
	if name := starter.FactsFileOf(r.Name, r.Source); name != "" {
		facts, _ := r.Files.Read(name) // the script reports a missing file
		r.hooks = starter.WithoutFacts(string(facts))
	}
	return r.findProject(omit)
}

// withHooks returns the text that says which files and programs the runbook needs.
func (r *Runbook) withHooks() string { return r.Source + r.hooks }

// checkFilledIn rejects flags that still contain the placeholder page.FillIn from a command that a dry run proposed.
func checkFilledIn(o Options) error {
	var open []string
	note := func(flag, value string) {
		if strings.Contains(value, page.FillIn) {
			open = append(open, flag)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.Set)) {
		note("--set "+words.Quote(name), o.Set[name])
	}
	for _, pair := range o.Env {
		name, value, _ := strings.Cut(pair, "=")
		note("--env "+name, value)
	}
	note("--on", o.On)
	note("--arg", strings.Join(o.Args, " "))
	note("--input", strings.Join(o.Input, " "))
	if open == nil {
		return nil
	}
	first, _, _ := strings.Cut(strings.TrimPrefix(open[0], "--"), " ")
	return hint.ForOptions(hint.Add(fmt.Errorf("the placeholder %s is still in %s", page.FillIn, words.And(open)),
		"replace the placeholder with your value, or omit the flag"), first)
}

// LineAt returns the source line at a location such as "restore.sh:12", with its continuation lines. It returns "" for an
// unknown location.
func (r *Runbook) LineAt(place string) string {
	at := location.Parse(place).Innermost()
	if at.Line == 0 {
		return ""
	}
	source, _ := r.Read(at.File) // an unreadable file is treated as empty
	command, _ := at.CommandIn(string(source))
	return command
}

// hostsOf returns the drill's names of the hosts that --on or an annotation selects. The workstation is "".
func hostsOf(c *layout.Cluster, on string) (hosts []string, err error) {
	all := c.HostsAfterLoss()
	switch on {
	case "", page.Workstation:
		return []string{""}, nil
	case page.Each:
		return all, nil
	}
	for name := range strings.SplitSeq(on, ",") {
		host := c.HostReachedBy(strings.TrimSpace(name))
		if host == "" {
			return nil, hint.Add(errors.New("the cluster has no host "+words.Quote(name)), "pass %s, or one of %s", page.Each, strings.Join(all, ", "))
		}
		hosts = append(hosts, host)
	}
	return slices.Compact(slices.Sorted(slices.Values(hosts))), nil
}
