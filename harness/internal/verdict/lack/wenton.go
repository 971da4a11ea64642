package lack

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
)

// mayHaveNeeded reports whether a runbook went on after a command that could not run, and may have depended on it.
func mayHaveNeeded(s harness.Sighting, first harness.TracedShell, steps []harness.StepRecord) bool {
	if first.Failed {
		justBeforeExit := s.Missing.Host == first.Host && exitsAfter(first.Commands, s)
		if inTrap(first, s) || justBeforeExit {
			return false // the runbook had failed already
		}
	}

	script := ""
	for _, step := range steps {
		if step.Number != s.Missing.Step || step.Host != s.Missing.Host {
			continue
		}
		if s.InTask && isFailureAccepted(step) {
			return false
		}
		if s.InTask || step.Host != first.Host { // otherwise the trace has the exact line
			script = step.Command + "\n" + step.Input
		}
	}
	return mayBeNeeded(s, script)
}

// isFailureAccepted reports whether a playbook deliberately continued after a task that lacked a dependency. Only a script of
// several commands can hide a failure from Ansible.
func isFailureAccepted(task harness.StepRecord) bool {
	programs := slices.DeleteFunc(shellscan.Calls(task.Command), func(c shellscan.Call) bool { return c.Program == ">" })
	return task.Outcome == harness.StepIgnored || len(programs) <= 1
}

// exitsAfter reports whether a script did no more work between the sighting's command and its `exit`.
func exitsAfter(script traced.Script, s harness.Sighting) bool {
	for _, c := range slices.Backward(script) {
		if traced.Works(c) {
			return Missed(script, c, s) && traced.Exits(script[len(script)-1].Text)
		}
	}
	return false
}

// wouldHaveCreated reports whether a command that could not run would have created a file that a later command did not find,
// such as a backup that was not downloaded.
func wouldHaveCreated(s, later harness.Sighting) bool {
	if later.Missing.Kind != harness.LacksFile || later.Last < s.Missing.At {
		return false
	}
	return slices.ContainsFunc(strings.Fields(s.Args), func(arg string) bool {
		mounted := s.Missing.Kind == harness.LacksPrivilege && strings.HasPrefix(later.Missing.Name, path.Clean(arg)+"/")
		return mounted || path.Base(arg) == path.Base(later.Missing.Name)
	})
}
