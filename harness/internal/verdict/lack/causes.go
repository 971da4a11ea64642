package lack

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
)

// causes returns the missing dependencies that made a shell fail or hang.
func causes(trace *harness.RunbookTrace, shell harness.TracedShell) []harness.Sighting {
	seen := trace.Sightings
	failed, before := trace.FailedStep, trace.StepBefore

	var isCause func(harness.Sighting) bool
	switch {
	case shell.Hung:
		return shell.Awaited
	case !shell.Failed: // a runbook may exit successfully if nobody answers its confirmation prompt
		isCause = func(s harness.Sighting) bool {
			return s.Missing.Kind == harness.LacksAnswer && (scriptFailedFor(shell.Commands, s) || trace.NoChanges)
		}
	case failed.Task && trace.FailedInTask:
		seen = slices.Concat(seen, failed.Silent, before.Silent)
		isCause = func(s harness.Sighting) bool {
			return stepFailedFor(failed, s) || (onlyDecides(failed) && stepFailedFor(before, s))
		}
	case len(shell.Commands) > 0:
		seen = slices.Concat(seen, failed.Silent)
		isCause = func(s harness.Sighting) bool { return scriptFailedFor(shell.Commands, s) && !inTrap(shell, s) }
	default:
		isCause = func(s harness.Sighting) bool {
			gaveUp := s.Probe && s.Missing.Kind != harness.LacksUnit // see the workstation's firedrill_lacks.py
			failedInStep := shell.Host == "" && stepFailedFor(failed, s)
			return gaveUp || reportsMissing(shell.LastError, s) || failedInStep
		}
	}

	found := slices.DeleteFunc(slices.Clone(seen), func(s harness.Sighting) bool { return s.Missing.Kind == harness.LacksVariable || !isCause(s) })
	return append(found, endingVariables(trace, shell)...)
}

// endingVariables returns the unset variables that made a shell exit. Python and Ansible are not traced, so for them the last
// error must name the variable.
func endingVariables(trace *harness.RunbookTrace, shell harness.TracedShell) (found []harness.Sighting) {
	names, place := traced.Script(shell.Commands).EndedByUnset(shell.Failed)
	message := shell.LastError
	if trace.FailedInTask {
		message = trace.FailedStep.Output
	}

	for _, s := range trace.Sightings {
		if s.Missing.Kind != harness.LacksVariable || s.Missing.Host != shell.Host || s.Confirmed == nil {
			continue
		}
		mayBeUntraced := len(names) == 0 && shell.Failed && s.Line == ""
		if slices.Contains(names, s.Missing.Name) || (mayBeUntraced && IsNamedIn(s, message)) {
			l := *s.Confirmed
			if len(names) > 0 {
				l.Place = place
			}
			s.Confirmed = &l
			found = append(found, s)
		}
	}
	return found
}

// inTrap reports whether the sighting comes from a trap, which ran after the script's last command.
func inTrap(shell harness.TracedShell, s harness.Sighting) bool {
	return shell.TrapAt != 0 && s.Missing.At > shell.TrapAt
}

// reportsMissing reports whether an error message is about the sighting's dependency.
func reportsMissing(message string, s harness.Sighting) bool {
	if s.Missing.Kind == harness.LacksNetwork && hasName(message, s.Missing.Name) {
		return true
	}
	for line := range strings.Lines(message) {
		if l, _ := In(line); l.Name == s.Missing.Name {
			return true
		}
	}
	return false
}

// scriptFailedFor reports whether a script has failed because something was missing.
func scriptFailedFor(script traced.Script, s harness.Sighting) bool {
	return slices.ContainsFunc(script.Decisive(), func(c harness.TracedCommand) bool {
		return Missed(script, c, s) && failedFor(s, c.Text, c.Output)
	})
}

// stepFailedFor reports whether a step has failed because something was missing.
func stepFailedFor(step harness.TracedStep, s harness.Sighting) bool {
	if s.Missing.Kind == harness.LacksAnswer { // Ansible warns of it outside the task
		return onlyDecides(step)
	}
	if s.Program != "" && s.Missing.Host == "" && reportsMissing(step.Output, s) { // Ansible's ssh runs outside the task's host
		return true
	}
	inStep := s.Missing.Step == step.Number || (step.Task && s.Missing.Place == step.Place)
	return s.Missing.Step != 0 && inStep && failedFor(s, step.Command, step.Output)
}

// onlyDecides reports whether a task can fail only because of the results of other tasks, or of the answer to a prompt.
func onlyDecides(step harness.TracedStep) bool {
	return step.Task && shellscan.OfModule(step.Command).Is(shellscan.Exits, shellscan.Verifies, shellscan.Sleeps)
}
