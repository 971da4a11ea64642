package workstation

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/lack"
)

// mayHaveNeeded reports whether a runbook went on after a command that could not run, and may have depended on it.
func (r *runner) mayHaveNeeded(s sighting, first *shell) bool {
	if first.failed() && (first.trace.inTrapAt(s.Lack.At) || s.Lack.Host == first.host && first.trace.recent.exitsAfter(s)) {
		return false // it had failed already
	}
	var calls []string
	for _, step := range r.procedure.Recorder.Evidence().Steps {
		if step.Number != s.Lack.Step || step.Host != s.Lack.Host {
			continue
		}
		if s.inTask && mayFail(step) {
			return false
		}
		if s.inTask || step.Host != first.host { // otherwise the trace has the very line
			calls = s.callsIn(step.Command + "\n" + step.Input)
		}
	}
	var callers string
	for frame := range strings.SplitSeq(s.line, calledFrom) {
		callers += "\n" + r.runbook.lineAt(frame)
	}
	if len(calls) == 0 {
		return lack.MayBeNeeded(s.Lack, s.args, callers)
	}
	return slices.ContainsFunc(calls, func(call string) bool { return lack.MayBeNeeded(s.Lack, s.args, call+callers) })
}

// mayFail reports whether a playbook went on by its own choice after a task that missed something. Only a script of
// several commands can hide a failure from Ansible.
func mayFail(task harness.StepRecord) bool {
	return strings.HasPrefix(task.Output.Stdout, ignored) || !strings.ContainsAny(strings.TrimSpace(task.Command), ";|\n")
}

// callsIn returns the lines of a script that name the missing thing, without comments and messages.
func (s sighting) callsIn(script string) (calls []string) {
	for line := range strings.Lines(strings.ReplaceAll(script, "\\\n", " ")) {
		line = strings.TrimSpace(line)
		isMessage := prints.MatchString(line) && !strings.ContainsAny(line, ";|&(")
		if s.isNamedIn(line) && !strings.HasPrefix(line, "#") && !isMessage {
			calls = append(calls, line)
		}
	}
	return calls
}

// exitsAfter reports whether a script did no more work between a command that missed something and its `exit`.
func (r recent) exitsAfter(s sighting) bool {
	for _, c := range slices.Backward(r) {
		if c.event.works() {
			return r.missed(c, s) && exits.MatchString(r[len(r)-1].event.text)
		}
	}
	return false
}

// starves reports whether a command that could not run was to make a file that a later command did not find, as with a
// backup that was not downloaded.
func (s sighting) starves(later sighting) bool {
	if s.probe || later.Lack.Kind != harness.LacksFile || later.last < s.Lack.At {
		return false
	}
	return slices.ContainsFunc(strings.Fields(s.args), func(arg string) bool {
		mounted := s.Lack.Kind == harness.LacksPrivilege && strings.HasPrefix(later.Lack.Name, path.Clean(arg)+"/")
		return mounted || path.Base(arg) == path.Base(later.Lack.Name)
	})
}
