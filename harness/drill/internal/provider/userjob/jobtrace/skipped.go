package jobtrace

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
)

// StoppedEarly reports whether a failed command may have kept a run from pruning. pruned says that the job was seen to remove old
// backups in each of its locations. Then only a further removal counts as left out.
func (r Run) StoppedEarly(exitCode int, pruned bool) bool {
	commands, _ := r.Commands(exitCode)
	script := traced.Script(commands)
	ending, tested := script.Obstacles()
	isWork := func(c harness.TracedCommand) bool { return !traced.Notifies(c) }

	// The pruning may be a missing program, a program that is not traced, or the next command of a wrapper or a unit.
	failed := exitCode != 0 && (len(script) == 0 || slices.ContainsFunc(ending, isWork))
	if !pruned && (failed || script.MissedProgram()) {
		return true
	}

	matters := func(c harness.TracedCommand) bool { return !pruned || isWork(c) }
	var skipped []shellscan.Call
	if slices.ContainsFunc(ending, matters) {
		skipped = r.skippedAfter(script[len(script)-1], true)
	}
	for _, c := range tested {
		if matters(c) {
			skipped = append(skipped, r.skippedAfter(c, false)...)
		}
	}
	return slices.ContainsFunc(skipped, func(c shellscan.Call) bool {
		return c.Is(shellscan.Removes) || (!pruned && c.Is(shellscan.Other, shellscan.Moves))
	})
}

// skippedAfter returns the calls that follow a command in the scripts, and never ran. Unless the run ended at that command, they
// end at the next line that ran. A function is replaced by its body.
func (r Run) skippedAfter(c harness.TracedCommand, isLast bool) (skipped []shellscan.Call) {
	ran := map[string]bool{}
	for _, e := range r.events() {
		for _, call := range shellscan.Calls(e.text) {
			ran[identity(call)] = true
		}
	}

	stack := location.Parse(c.Place)
	var all []shellscan.Call
	for _, f := range r.Files {
		if !slices.ContainsFunc(stack, func(frame location.Frame) bool { return frame.File == f.Source }) {
			continue
		}
		calls := shellscan.Calls(f.Text)
		all = append(all, calls...)
		for _, frame := range stack {
			at := slices.IndexFunc(calls, func(call shellscan.Call) bool { return f.frame(call.Line).Line >= frame.Line })
			if frame.File != f.Source || at < 0 || f.frame(1).Line > frame.Line {
				continue
			}
			for _, call := range calls[at:] {
				if !isLast && ran[identity(call)] && call.Line > calls[at].LastLine {
					break
				}
				if call.Function == calls[at].Function && !ran[identity(call)] && !call.Is(shellscan.Defines) {
					skipped = append(skipped, call)
				}
			}
		}
	}
	return withBodies(skipped, all)
}

// withBodies replaces each call of a function by the calls in that function. all has the calls of the scripts.
func withBodies(calls, all []shellscan.Call) (flat []shellscan.Call) {
	seen := map[string]bool{}
	for i := 0; i < len(calls); i++ {
		name := calls[i].Program
		body := slices.DeleteFunc(slices.Clone(all), func(c shellscan.Call) bool { return c.Function != name || name == "" })
		if len(body) == 0 {
			flat = append(flat, calls[i])
		} else if !seen[name] {
			seen[name] = true
			calls = append(calls, body...)
		}
	}
	return flat
}

// identity is the same for a call in a script and in the log. It omits substitutions, because bash reformats them.
func identity(c shellscan.Call) string {
	args := slices.DeleteFunc(slices.Clone(c.Args), func(arg string) bool { return strings.ContainsAny(arg, "(`") })
	return c.Program + " " + strings.Join(args, " ")
}
