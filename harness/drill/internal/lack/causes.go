package lack

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// causes returns the sightings because of which a shell has failed or hung.
func causes(trace *harness.RunbookTrace, shell harness.TracedShell) []harness.Sighting {
	seen := trace.Sightings
	failed, before := trace.FailedStep, trace.StepBefore
	var isCause func(harness.Sighting) bool
	switch {
	case shell.Hung:
		return shell.Awaited
	case !shell.Failed: // a runbook may end quietly if nobody confirms
		isCause = func(s harness.Sighting) bool {
			return s.Missing.Kind == harness.LacksAnswer && (scriptFailedFor(shell.Commands, s) || trace.NoChanges)
		}
	case failed.Task && trace.FailedInTask:
		seen = slices.Concat(seen, failed.Silent, before.Silent)
		isCause = func(s harness.Sighting) bool {
			return stepFailedFor(failed, s) || onlyDecides(failed) && stepFailedFor(before, s)
		}
	case len(shell.Commands) > 0:
		seen = slices.Concat(seen, failed.Silent)
		isCause = func(s harness.Sighting) bool { return scriptFailedFor(shell.Commands, s) && !inTrap(shell, s) }
	default:
		isCause = func(s harness.Sighting) bool {
			gaveUp := s.Probe && s.Missing.Kind != harness.LacksUnit // see the workstation's firedrill_lacks.py
			return gaveUp || isAbout(shell.LastError, s) || shell.Host == "" && stepFailedFor(failed, s)
		}
	}
	return slices.DeleteFunc(slices.Clone(seen), func(s harness.Sighting) bool {
		if s.Missing.Kind == harness.LacksVariable { // only one that ends a shell is a sighting
			return s.Missing.Host != shell.Host
		}
		return !isCause(s)
	})
}

// inTrap reports whether a thing was missed by a trap, after the script's last command.
func inTrap(shell harness.TracedShell, s harness.Sighting) bool {
	return shell.TrapAt != 0 && s.Missing.At > shell.TrapAt
}

// isAbout reports whether an error message is about a missing thing.
func isAbout(message string, s harness.Sighting) bool {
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
		return Missed(script, c, s) && Explains(s, c.Text, c.Output)
	})
}

// stepFailedFor reports whether a step has failed because something was missing.
func stepFailedFor(step harness.TracedStep, s harness.Sighting) bool {
	if s.Missing.Kind == harness.LacksAnswer { // Ansible warns of it outside the task
		return onlyDecides(step)
	}
	inStep := s.Missing.Step == step.Number || step.Task && s.Missing.Place == step.Place
	return s.Missing.Step != 0 && inStep && Explains(s, step.Command, step.Output)
}

var decidingModule = lazyregexp.New(`(^|\.)(fail|assert|pause)$`)

// onlyDecides reports whether a task fails only by the results of others, or by an answer.
func onlyDecides(step harness.TracedStep) bool {
	return step.Task && decidingModule.MatchString(step.Command)
}
