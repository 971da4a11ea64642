package layout

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// creations has the containers that the commands of a unit or a script create.
type creations struct {
	etcds    []*inDocker
	all      []dockerconfig.Container
	images   []string // the images of all containers
	started  []string // the same, without the Compose services that the commands do not start
	networks []string
	err      error // the error from the first command that could not be analyzed
}

// engineCall returns the call of Docker or Compose in a command line, also behind sudo and the like.
func engineCall(args []string) (shellscan.EngineCall, bool) {
	for len(args) > 0 {
		if call, ok := shellscan.ReadEngineCall(args); ok {
			return call, true
		}
		w, _ := shellscan.Unwrap(args)
		args = w.Argv
	}
	return shellscan.EngineCall{}, false
}

// containersOf returns the containers that a call creates, and the files that it reads.
func (n *node) containersOf(call shellscan.EngineCall, p etcdconfig.Process) (_ []dockerconfig.Container, read []File, _ error) {
	caller := dockerconfig.Caller{Dir: p.Dir, Env: append([]string{"PWD=" + p.Dir}, p.Env...)}
	caller.Exists = func(name string) bool {
		_, ok := n.file(name)
		return ok
	}
	caller.ReadFile = func(name string) (string, error) {
		f, err := n.use(name)
		read = append(read, f)
		return f.text(), err
	}
	containers, err := caller.Created(call)
	return containers, read, err
}

// noteCreations adds the containers that a command creates to n.created.
func (n *node) noteCreations(p etcdconfig.Process) {
	call, ok := engineCall(p.Args)
	if !ok {
		return
	}
	if call.Verb == "network" && slices.Contains(call.Operands, "create") {
		n.created.networks = append(n.created.networks, call.Operands...)
	}
	containers, read, err := n.containersOf(call, p)
	if err != nil {
		if n.created.err == nil {
			n.created.err = n.dockerError(err)
		}
		return
	}
	n.created.all = append(n.created.all, containers...)
	var similar []*inDocker
	for _, c := range containers {
		n.created.images = append(n.created.images, c.Image)
		if !c.Idle {
			n.created.started = append(n.created.started, c.Image)
		}
		isKnown := slices.ContainsFunc(n.created.etcds, func(d *inDocker) bool { return reflect.DeepEqual(d.Container, c) })
		if c.Idle || isKnown {
			continue
		}
		d := &inDocker{node: n, Container: c, call: call, caller: p, files: read, project: containers}
		if runsMember := d.follow(); runsMember {
			n.created.etcds = append(n.created.etcds, d)
		} else if d.resemblesEtcd() {
			d.err = errEntrypoint
			similar = append(similar, d)
		}
	}
	if len(n.created.etcds) == 0 {
		n.created.etcds = similar
	}
}

// dockerError puts the file and the line before an error of package dockerconfig.
func (n *node) dockerError(err error) error {
	placed, ok := errors.AsType[*dockerconfig.Error](err)
	if !ok {
		return fmt.Errorf("%s: %w", n.start, err)
	}
	f, _ := n.file(placed.File)
	if placed.Line == 0 {
		return fmt.Errorf("%s: %w", path.Join(n.cluster.Name, f.From), placed.Err)
	}
	return fmt.Errorf("%s: %w", n.cluster.place(f, placed.Line), placed.Err)
}

// mayHaveEtcd reports whether the commands create a container of etcd, or one that could not be read.
func (c creations) mayHaveEtcd() bool { return len(c.etcds) > 0 || c.err != nil }

// adoptContainer makes the one container of etcd in n.created the node's member.
func (n *node) adoptContainer() error {
	switch etcds := n.created.etcds; {
	case len(etcds) == 0:
		return n.created.err
	case len(etcds) > 1:
		var names []string
		for _, d := range etcds {
			name := d.title()
			if d.File != etcds[len(etcds)-1].File {
				name += " of " + d.File
			}
			names = append(names, name)
		}
		err := fmt.Errorf("%s: %s runs %d members (%s), but a drill supports only one member per host", etcds[len(etcds)-1].place(), n.Hostname,
			len(etcds), strings.Join(names, ", "))
		err = hint.Add(err, "give each member its own node and publish its ports, as in `firedrill cluster new DIR --from docker`; `firedrill rehearse` tests your backups as they are")
		return errors.Join(err, etcds[0].checkKeys())
	}
	return n.created.etcds[0].adopt()
}

// rootEnv is the environment in which Container.Start runs.
var rootEnv = []string{"HOME=/root", "USER=root"}

// startCommand is `docker-start` of cluster.yaml.
type startCommand struct{ text, place string }

func (s startCommand) read(n *node) error {
	n.start = s.place
	err := n.follow([]string{"sh", "-c", s.text}, rootEnv)
	switch {
	case n.created.mayHaveEtcd():
	case err == nil || errors.Is(err, etcdstart.ErrNoEtcd):
		return hint.Add(fmt.Errorf("%s: docker-start does not appear to create an etcd container on %s", n.start, n.Hostname),
			"use `docker run`, `docker compose up`, or the absolute path of a copied shell script that calls either; pass `include` files with -f")
	default:
		return fmt.Errorf("%s: %w", n.start, err)
	}
	if err := n.adoptContainer(); err != nil {
		return err
	}
	if call := n.created.etcds[0].call; call.Verb != "create" && !call.Detached() {
		return hint.Add(fmt.Errorf("%s: etcd's container runs in the foreground, so docker-start would never exit", n.start), "add --detach")
	}
	n.Container.Start = s.text
	return nil
}

func (s startCommand) isAbsent(n *node) bool { return !n.hasContainer(s) }

// hasContainer reports whether a source creates an etcd container, even a misconfigured one.
func (n *node) hasContainer(s source) bool {
	other := n.scratch()
	_ = s.read(other)
	return len(other.created.etcds) > 0
}

// composeFiles are Compose files with a default name, which no unit starts.
type composeFiles []File

// composeFiles returns the node's files that have a default Compose file name and mention etcd.
func (n *node) composeFiles() (files composeFiles) {
	for _, name := range slices.Sorted(maps.Keys(n.files)) {
		if f := n.files[name]; slices.Contains(dockerconfig.ComposeFiles, path.Base(name)) && strings.Contains(strings.ToLower(f.text()), "etcd") {
			files = append(files, f)
		}
	}
	return files
}

func (files composeFiles) read(n *node) error {
	for _, f := range files {
		n.start = n.cluster.place(f, 1)
		n.noteCreations(etcdconfig.Process{Args: []string{"docker-compose", "up"}, Env: rootEnv, Dir: path.Dir(f.Path)})
	}
	if !n.created.mayHaveEtcd() {
		return hint.Add(fmt.Errorf("%s: no service appears to run etcd", n.start),
			"a service's name, image or command must be etcd, and firedrill does not follow `include`; for profiles or other files, "+
				"set `docker-start:` in %s to the Compose command", settingsFile)
	}
	if err := n.adoptContainer(); err != nil {
		return err
	}
	n.Container.Start = fmt.Sprintf("cd %s && docker compose up -d", quoted(n.created.etcds[0].caller.Dir))
	return nil
}

func (files composeFiles) isAbsent(n *node) bool { return !n.hasContainer(files) }

// composeCommand returns a shell command that calls Compose with the same directory, variables and global flags as the user's
// command. It has no subcommand, so that callers can append one.
func (d *inDocker) composeCommand() string {
	words := []string{"cd", quoted(d.caller.Dir), "&&"}
	for _, variable := range slices.Sorted(slices.Values(d.caller.Env)) {
		name, value, _ := strings.Cut(variable, "=")
		isUsed := strings.HasPrefix(name, "COMPOSE_") || slices.ContainsFunc(d.files, func(f File) bool { return f.lineOf(name) > 0 })
		if isUsed && syntax.ValidName(name) && !strings.Contains(value, unknownOutput) {
			words = append(words, name+"="+quoted(value))
		}
	}
	words = append(words, "docker compose")
	for _, option := range d.call.Global {
		words = append(words, quoted(option.Flag))
		if option.Value != "" {
			words = append(words, quoted(option.Value))
		}
	}
	return strings.Join(words, " ")
}

func quoted(word string) string {
	text, _ := syntax.Quote(word, syntax.LangBash) // it fails only for a null byte
	return text
}

// containerFiles presents a container's view of the node's files, for analyzing scripts that run inside the container.
type containerFiles struct{ *inDocker }

func (c containerFiles) IsScript(program string) bool {
	name, err := c.onHost(program)
	return err == nil && scriptHost{c.node}.IsScript(name)
}

func (c containerFiles) ReadFile(inside string) (string, error) {
	name, err := c.onHost(inside)
	if err != nil {
		return "", fmt.Errorf("the container reads %s, %w", inside, err)
	}
	return scriptHost{c.node}.ReadFile(name)
}

func (c containerFiles) Stat(inside string) (fs.FileInfo, error) {
	name, _ := c.onHost(inside)
	return scriptHost{c.node}.Stat(name)
}

func (c containerFiles) Output(args []string) (string, bool) {
	if slices.Equal(args, []string{"hostname"}) {
		return c.hostname(), true
	}
	return unknownOutput, true
}

func (containerFiles) Starts(etcdconfig.Process) {}

// callsDocker reports whether a unit's command, or the script that it names, mentions Docker.
func (n *node) callsDocker(unit string) bool {
	s, _ := n.scratch().readService(unit) // an invalid unit yields no settings
	script, _ := n.file(s.script())
	return strings.Contains(s.last("ExecStart").value+script.text(), "docker")
}

// script returns the program of ExecStart=, or the file that it gives to a shell.
func (s service) script() string {
	args, err := commandLine(s.last("ExecStart").value, nil)
	if err != nil {
		return ""
	}
	return etcdstart.FileOf(args)
}
