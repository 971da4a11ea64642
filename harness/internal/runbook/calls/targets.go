package calls

import (
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// Target is a unit or a container that a call controls, or a server whose health it tests.
type Target struct {
	Kind harness.LackKind // LacksUnit, LacksContainer or LacksNetwork
	Name string
	By   Call
}

// addTarget records a target, unless the runbook may work without it.
func (r *reader) addTarget(kind harness.LackKind, name string, argv []string) {
	t := Target{Kind: kind, Name: name, By: r.call(argv, append(r.shell.Spans(), r.task...))}
	isComputed := name == "" || strings.Contains(name, shellscan.Unknown)
	isOptional := t.By.Ignored || t.By.Guarded || r.inOptionalTask || slices.Contains(r.checked[kind], name)
	if !isComputed && !isOptional {
		r.found.Targets = append(r.found.Targets, t)
	}
}

// noteTargets records the targets of a command.
func (r *reader) noteTargets(call shellscan.Call, argv []string) {
	switch {
	case call.Program == "curl" && call.Is(shellscan.TestsHealth):
		for _, operand := range call.Operands() {
			r.addTarget(harness.LacksNetwork, hostOf(operand), argv)
		}
	case !r.onHost:
	case call.Program == "systemctl", call.Program == "service":
		r.noteUnits(call, argv)
	case call.UsesDocker():
		r.noteContainers(call, argv)
	}
}

func startsOrStops(call shellscan.Call) bool {
	return call.Is(shellscan.Starts, shellscan.Stops, shellscan.Restarts, shellscan.Kills)
}

func (r *reader) noteUnits(call shellscan.Call, argv []string) {
	for _, operand := range call.Operands() {
		name := strings.TrimSuffix(operand, ".service")
		if call.ReadOnly() || r.shell.Sought(name+".service") {
			r.noteChecked(harness.LacksUnit, name)
		} else if startsOrStops(call) {
			r.addTarget(harness.LacksUnit, name, argv)
		}
	}
}

func (r *reader) noteContainers(call shellscan.Call, argv []string) {
	engine, _ := shellscan.ReadEngineCall(argv)
	switch {
	case engine.Verb == "run", engine.Verb == "create" && !engine.Compose:
		r.noteChecked(harness.LacksContainer, engine.Options.Value("--name"))
	case engine.Compose:
		for _, service := range r.services(engine) {
			r.noteChecked(harness.LacksContainer, service.Name)
		}
	case engine.Verb == "inspect", engine.Verb == "rename":
		r.noteChecked(harness.LacksContainer, engine.Operands...)
	case engine.Verb == "exec" && len(engine.Operands) > 0:
		r.addTarget(harness.LacksContainer, engine.Operands[0], argv)
	case startsOrStops(call) && engine.Verb != "rm": // rm --force accepts a missing container
		for _, name := range engine.Operands {
			r.addTarget(harness.LacksContainer, name, argv)
		}
	}
}

// noteChecked records names that the runbook has asked about or has created.
func (r *reader) noteChecked(kind harness.LackKind, names ...string) {
	r.checked[kind] = append(r.checked[kind], names...)
}

// hostOf returns the host of a URL, or "".
func hostOf(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// noteTarget records the target of a task's module.
func (p *playbook) noteTarget(t task) {
	value := func(key string) string { return p.withInventories.expand(argument(t.args, key)) }
	add := func(kind harness.LackKind, name string) {
		r := p.reader
		r.task = t.spans()
		r.inShell(t.scope.onHost, func() { r.addTarget(kind, name, []string{t.module}) })
	}
	switch {
	case t.module == "wait_for" && slices.Contains([]string{"", "started", "present"}, value("state")):
		add(harness.LacksNetwork, value("host"))
	case t.module == "uri":
		add(harness.LacksNetwork, hostOf(value("url")))
	case t.scope.onHost && startsOrStops(shellscan.OfModule(t.module, "state="+value("state"))):
		add(harness.LacksUnit, strings.TrimSuffix(value("name"), ".service"))
	}
}
