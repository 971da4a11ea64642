package derived

import (
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// IgnoredPlaces returns Evidence.IgnoredPlaces.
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
		return !slices.ContainsFunc(strings.Split(place, traced.CalledFrom), func(frame string) bool {
			return ignoresFailure(commandAt(ev.RunbookFile.Sources, frame))
		})
	})
}

// HandlesFailure reports whether a runbook may have a plan for the failure of a step. A line of shell has one if it asks for a
// status, as by `if` or `||`. For a task or a line of Python that is not known, so they count if they have failed.
func HandlesFailure(ev *harness.Evidence, step harness.StepRecord) bool {
	if step.Kind == harness.StepTask || strings.Contains(step.Place, ".py") {
		return step.Output.ExitCode != 0
	}
	return slices.ContainsFunc(strings.Split(step.Place, traced.CalledFrom), func(frame string) bool {
		calls := shellscan.Calls(commandAt(ev.RunbookFile.Sources, frame))
		return slices.ContainsFunc(calls, func(c shellscan.Call) bool { return c.Condition })
	})
}

// ignoresFailure reports whether a command ignores the failure of each of its changes.
func ignoresFailure(command string) bool {
	calls := shellscan.Calls(command)
	return slices.ContainsFunc(calls, func(c shellscan.Call) bool { return c.Ignored }) &&
		!slices.ContainsFunc(calls, func(c shellscan.Call) bool { return !c.Ignored && !c.ReadOnly() })
}

// commandAt returns the line of a frame such as "restore.sh:12", with the lines that backslashes join to it; or "".
func commandAt(sources []harness.RunbookSource, frame string) string {
	for _, source := range sources {
		digits, inFile := strings.CutPrefix(frame, source.Name+":")
		number, err := strconv.Atoi(digits)
		if !inFile || err != nil {
			continue
		}
		command := ""
		for line := range strings.Lines(source.Text) {
			command += line
			number--
			if strings.HasSuffix(line, "\\\n") {
				continue
			}
			if number <= 0 {
				return command
			}
			command = ""
		}
	}
	return ""
}
