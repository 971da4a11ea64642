package derived

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// IgnoredPlaces returns the locations of failed commands whose failure the runbook deliberately ignores, for
// Evidence.IgnoredPlaces.
func IgnoredPlaces(ev *harness.Evidence) []string {
	var failed []string
	for _, s := range ev.Steps {
		if s.Kind == harness.StepCommand && s.Outcome == harness.StepFailed {
			failed = append(failed, s.Place)
		}
	}
	for _, l := range ev.FailedLines {
		failed = append(failed, l.Place)
	}
	slices.Sort(failed)
	return slices.DeleteFunc(slices.Compact(failed), func(place string) bool {
		return !slices.ContainsFunc(location.Parse(place), func(frame location.Frame) bool {
			return ignoresFailure(commandAt(ev.RunbookFile.Sources, frame))
		})
	})
}

// HandlesFailure reports whether a runbook may handle the failure of a step. A shell line does if it tests the exit status, as
// with `if` or `||`. Ansible tasks and Python lines cannot be analysed, so any failure of theirs is assumed to be handled.
func HandlesFailure(ev *harness.Evidence, step harness.StepRecord) bool {
	frames := location.Parse(step.Place)
	inPython := slices.ContainsFunc(frames, func(frame location.Frame) bool { return path.Ext(frame.File) == ".py" })
	if step.Kind == harness.StepTask || inPython {
		return step.Output.ExitCode != 0
	}
	return slices.ContainsFunc(frames, func(frame location.Frame) bool {
		calls := shellscan.Calls(commandAt(ev.RunbookFile.Sources, frame))
		return slices.ContainsFunc(calls, func(c shellscan.Call) bool { return c.Condition })
	})
}

// ignoresFailure reports whether a command line ignores failures, including those of all its calls that modify something.
func ignoresFailure(command string) bool {
	calls := shellscan.Calls(command)
	return slices.ContainsFunc(calls, func(c shellscan.Call) bool { return c.Ignored }) &&
		!slices.ContainsFunc(calls, func(c shellscan.Call) bool { return !c.Ignored && !c.ReadOnly() })
}

// commandAt returns the command at a line of the runbook, or "".
func commandAt(sources []harness.RunbookSource, frame location.Frame) string {
	for _, source := range sources {
		if source.Name == frame.File {
			command, _ := frame.CommandIn(source.Text)
			return command
		}
	}
	return ""
}
