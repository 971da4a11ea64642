package traced

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// first returns the first call of a command. For a wrapper such as ssh it returns the zero Call, so that the command is not
// classified by the program that the wrapper runs.
func first(command string) shellscan.Call {
	for _, c := range shellscan.Calls(command) {
		if len(c.Wrappers) > 0 && !c.Substituted {
			break
		}
		if !c.Substituted && c.Program != ">" {
			return c
		}
	}
	return shellscan.Call{}
}

// has reports whether any call of a command passes a test.
func has(command string, test func(shellscan.Call) bool) bool {
	return slices.ContainsFunc(shellscan.Calls(command), test)
}

// Works reports whether a command does real work, as opposed to printing, sleeping, arithmetic or control flow.
func Works(c harness.TracedCommand) bool {
	switch call := first(c.Text); {
	case c.Function, call.Computes(), call.Is(shellscan.Prints, shellscan.Sleeps, shellscan.Exits, shellscan.Controls, shellscan.Tests):
		return false
	case call.Is(shellscan.Assigns):
		return has(c.Text, func(inner shellscan.Call) bool { return inner.Substituted && !inner.Computes() })
	}
	return true
}

// Exits reports whether a command is `exit` or `return`.
func Exits(command string) bool { return first(command).Is(shellscan.Exits) }

// Prints reports whether a command prints a message.
func Prints(command string) bool { return first(command).Is(shellscan.Prints) }

// OnlyPrints is like Prints, but false if the command also runs a program, as in a pipeline or a substitution.
func OnlyPrints(command string) bool {
	runsMore := func(c shellscan.Call) bool { return !c.Is(shellscan.Prints) && c.Program != ">" }
	return Prints(command) && !has(command, runsMore)
}

// Sleeps reports whether a command is `sleep`.
func Sleeps(command string) bool { return first(command).Is(shellscan.Sleeps) }

// Asks reports whether a command prompts the user for input.
func Asks(command string) bool {
	call := first(command)
	return call.Is(shellscan.Asks) && !call.Fed
}

// Removes reports whether shell text has a command that removes files.
func Removes(text string) bool {
	return has(text, func(c shellscan.Call) bool { return c.Is(shellscan.Removes) })
}

// cleansUp reports whether a command has removed files or sent a notification, as scripts do after a failure.
func cleansUp(c harness.TracedCommand) bool {
	return !c.Failed && has(c.Text, func(call shellscan.Call) bool { return call.Is(shellscan.Removes, shellscan.Notifies, shellscan.Sends) })
}

// SavesSnapshot reports whether a command asks etcd for a snapshot.
func SavesSnapshot(c harness.TracedCommand) bool {
	return has(c.Text, func(call shellscan.Call) bool { return call.Is(shellscan.SavesSnapshot) })
}

// Notifies reports whether a command sends a notification or a request, such as a ping of a monitor.
func Notifies(c harness.TracedCommand) bool {
	return has(c.Text, func(call shellscan.Call) bool {
		return call.Is(shellscan.Notifies, shellscan.Sends) || (call.Program == "curl" && !call.Substituted && !call.Is(shellscan.Downloads))
	})
}

// TestsMount reports whether a command asks whether a directory is mounted.
func TestsMount(command string) bool {
	return has(command, func(c shellscan.Call) bool { return c.Program == "mountpoint" || c.Program == "findmnt" })
}

func probes(command string) bool { return first(command).Is(shellscan.Probes) }

func tests(command string) bool {
	call := first(command)
	return call.Is(shellscan.Tests) || call.Program == "case"
}

// ignores reports whether a command is `true`, or ends with `|| true`.
func ignores(command string) bool {
	calls := shellscan.Calls(command)
	if len(calls) == 0 {
		return false
	}
	last := calls[len(calls)-1]
	isTrue := (last.Program == "true" || last.Program == ":") && len(last.Args) == 0 && len(last.Wrappers) == 0
	return isTrue && (len(calls) == 1 || calls[len(calls)-2].Ignored)
}

// Counts reports whether a loop appears to be bounded by a counter or a time limit.
func Counts(loop string) bool {
	return slices.Contains(variablesIn(loop), "SECONDS") || has(loop, func(c shellscan.Call) bool {
		return c.Program == "for" || (c.Computes() && c.Program != "date") || c.ComparesNumbers() || slices.Contains(c.Wrappers, "timeout") ||
			(c.Is(shellscan.Assigns) && slices.ContainsFunc(c.Args, func(arg string) bool { return strings.Contains(arg, "$((") }))
	})
}

// IsOneCommand reports whether calls form a single pipeline, or pipelines joined by && and ||. Otherwise they are a script,
// which may continue after a failure.
func IsOneCommand(calls []shellscan.Call) bool {
	return len(calls) == 0 || !slices.ContainsFunc(calls[:len(calls)-1], func(c shellscan.Call) bool {
		return c.Output != shellscan.Piped && !c.Condition && !c.Substituted && c.Program != ">"
	})
}

// hasOwnSubject reports whether a test is about a file, a command or an argument, and not only about variables.
func hasOwnSubject(test string) bool {
	return hasOtherInput(test) || has(test, shellscan.Call.TestsFile)
}

// hasOtherInput reports whether a command reads the output of another one, or an argument of the script.
func hasOtherInput(command string) bool {
	return has(command, func(c shellscan.Call) bool { return c.Substituted }) ||
		slices.ContainsFunc(variablesIn(command), func(name string) bool { return strings.Trim(name, "123456789#@*") == "" })
}

func variablesIn(command string) (names []string) {
	for _, v := range shellscan.Variables(command) {
		names = append(names, v.Name)
	}
	return names
}

// setBy returns the index of the first of these variables that a command sets, or -1.
func setBy(command string, names []string) int {
	calls := shellscan.Calls(command)
	return slices.IndexFunc(names, func(name string) bool {
		return slices.ContainsFunc(calls, func(c shellscan.Call) bool { return len(c.Wrappers) == 0 && slices.Contains(c.Sets, name) })
	})
}
