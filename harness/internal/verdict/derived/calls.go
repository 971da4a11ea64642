package derived

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Limits on the number and size of the calls in the evidence.
const (
	maxOfStep = 200
	maxCalls  = 5000    // beyond this, read-only steps are skipped, because a polling script makes thousands of calls
	maxText   = 1000    // characters
	maxInput  = 4 << 10 // characters
)

// Calls parses the recorded shell commands into individual program calls, for Evidence.Calls and Evidence.FailureCalls. If
// passwords are masked in the steps, they are masked in the result too.
func Calls(ev *harness.Evidence) (ofSteps, ofFailure []harness.StepCall) {
	ofSteps = []harness.StepCall{}
	for _, s := range ev.Steps {
		hasParts := s.Kind == harness.StepRunbook || s.Kind == harness.StepBlock
		if !hasParts && s.Outcome != harness.StepSkipped && (len(ofSteps) < maxCalls || !s.Looks) {
			ofSteps = append(ofSteps, callsOf(s, ev.RunbookFile)...)
		}
	}
	if f := ev.Procedure.Failure; f != nil {
		// Kind is left empty, so that listing.add keeps the commands that are passed to ssh.
		s := harness.StepRecord{Number: f.Step, Host: f.Host, Place: f.Place, Command: f.Command, Expanded: f.Expanded}
		if slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool { return s.Number == f.Step && s.Kind == harness.StepTask }) {
			s.Kind = harness.StepTask
		}
		ofFailure = callsOf(s, harness.RunbookFile{})
	}
	return ofSteps, ofFailure
}

// callsOf returns the calls of a step's command, and of its input if a shell reads that.
func callsOf(s harness.StepRecord, file harness.RunbookFile) []harness.StepCall {
	text := cmp.Or(s.Expanded, s.Command)
	calls := shellscan.Calls(text)
	if slices.ContainsFunc(calls, evaluatesInput) && s.InputDropped > 0 { // the part of the code that was kept does not show what ran
		return []harness.StepCall{{Step: s.Number, Host: s.Host, Place: s.Place, Text: s.Name, Program: "eval", Action: harness.ActionChange}}
	}
	if module := strings.TrimSpace(s.Command); s.Kind == harness.StepTask && len(calls) == 1 && !strings.ContainsAny(module, " /") {
		if c := shellscan.OfModule(module, calls[0].Args...); c.Action != shellscan.Other || calls[0].Action == shellscan.Other {
			calls[0] = c // otherwise the word is a shell command, not an Ansible module
		}
	}
	list := listing{step: s, file: file, input: s.Input}
	list.add(calls, placesIn(text, s, file, false))
	return list.calls[:min(len(list.calls), maxOfStep)]
}

// evaluatesInput reports whether a call is the command of `eval "$(cat)"`.
func evaluatesInput(c shellscan.Call) bool { return c.Program == "$(cat)" }

// listing collects the calls of one step.
type listing struct {
	step  harness.StepRecord
	file  harness.RunbookFile
	input string // the step's standard input, until a call consumes it
	calls []harness.StepCall
}

// add appends the calls of a script. places holds the runbook location of each line of the script.
func (l *listing) add(calls []shellscan.Call, places []string) {
	var redirections []shellscan.Call // shellscan lists them before their command
	for i, c := range calls {
		switch {
		case c.Is(shellscan.Defines), l.step.Kind == harness.StepCommand && slices.Contains(c.Wrappers, "ssh"):
		case c.Program == ">" && i+1 < len(calls):
			redirections = append(redirections, c)
		case c.Is(shellscan.OpensShell) && l.input != "":
			l.addInput(c.User)
		case c.Output == shellscan.Captured:
			l.addCall(c, nil, places)
		default:
			l.addCall(c, redirections, places)
			redirections = nil
		}
	}
	for _, c := range redirections {
		l.addCall(c, nil, places)
	}
}

// addInput adds the calls of the script on the step's input.
func (l *listing) addInput(user string) {
	script := l.input
	l.input = ""
	calls := shellscan.Calls(script)
	for i := range calls {
		calls[i].User = cmp.Or(calls[i].User, user)
	}
	l.add(calls, placesIn(script, l.step, l.file, true))
}

func (l *listing) addCall(c shellscan.Call, redirections []shellscan.Call, places []string) {
	call := harness.StepCall{
		Step: l.step.Number, Host: l.step.Host, Place: places[min(max(c.Line, 1), len(places))-1], Text: c.Text,
		Program: c.Program, Subcommand: c.Subcommand, Args: c.Args, Operands: c.Operands(), User: c.User, Input: c.Document, Action: actionOf(c),
		Docker: c.UsesDocker(),
	}
	if c.Is(shellscan.Writes) {
		call.Writes = slices.Clone(call.Operands)
	}
	for _, r := range redirections {
		call.Text += " " + r.Text
		call.Writes = append(call.Writes, r.Args...)
	}
	if call.Input == "" && !c.Fed && (c.Program == "tee" || (c.Program == "cat" && len(c.Args) == 0)) {
		call.Input = l.input
		l.input = ""
	}
	call.Text = words.Clip(strings.Join(strings.Fields(strings.ReplaceAll(call.Text, "\\\n", " ")), " "), maxText)
	call.Input = words.Clip(call.Input, maxInput)
	l.calls = append(l.calls, call)
}

// actions maps shellscan's actions to the coarser ones that the evidence stores.
var actions = map[shellscan.Action]harness.CallAction{
	shellscan.Assigns:  harness.ActionIdle,
	shellscan.Controls: harness.ActionIdle,
	shellscan.Prints:   harness.ActionIdle,
	shellscan.SetsUp:   harness.ActionIdle,
	shellscan.Sleeps:   harness.ActionIdle,
	shellscan.Tests:    harness.ActionIdle,
	shellscan.Exits:    harness.ActionExit,

	shellscan.Queries:     harness.ActionQuery,
	shellscan.ShowsState:  harness.ActionQuery,
	shellscan.TestsHealth: harness.ActionQuery,

	shellscan.Starts:   harness.ActionStart,
	shellscan.Restarts: harness.ActionRestart,
	shellscan.Stops:    harness.ActionStop,
	shellscan.Kills:    harness.ActionStop,
	shellscan.Enables:  harness.ActionEnable,
	shellscan.Disables: harness.ActionDisable,
	shellscan.RunsEtcd: harness.ActionRunEtcd,

	shellscan.Removes:      harness.ActionRemove,
	shellscan.Moves:        harness.ActionMove,
	shellscan.Archives:     harness.ActionCopy,
	shellscan.Copies:       harness.ActionCopy,
	shellscan.Downloads:    harness.ActionCopy,
	shellscan.Edits:        harness.ActionEdit,
	shellscan.Writes:       harness.ActionWrite,
	shellscan.ChangesOwner: harness.ActionChown,
	shellscan.ChangesMode:  harness.ActionChmod,

	shellscan.Certifies:       harness.ActionCertify,
	shellscan.ChangesFirewall: harness.ActionFirewall,
}

func actionOf(c shellscan.Call) harness.CallAction {
	if c.Action.Purpose() <= shellscan.Guard {
		return cmp.Or(actions[c.Action], harness.ActionRead)
	}
	return cmp.Or(actions[c.Action], harness.ActionChange)
}
