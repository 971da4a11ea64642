package jobtrace

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// callOf returns the call that a simple command starts.
func callOf(command string) shellscan.Call {
	for _, c := range shellscan.Calls(command) {
		if !c.Substituted && c.Program != ">" {
			return c
		}
	}
	return shellscan.Call{}
}

// isWritten reports whether the event's line has a call of the event's program that passes a test.
func (e event) isWritten(test func(shellscan.Call) bool) bool {
	own := callOf(e.text)
	return len(e.lines) > 0 && slices.ContainsFunc(shellscan.Calls(e.lines[0].Text), func(c shellscan.Call) bool {
		return c.Outermost() == own.Outermost() && c.Subcommand == own.Subcommand && test(c)
	})
}

func (e event) feedsPipe() bool {
	return e.isWritten(func(c shellscan.Call) bool { return c.Output == shellscan.Piped })
}

// isPipedFrom reports whether e follows c in a pipeline. Then c has not ended, so the statuses are still the same.
func (e event) isPipedFrom(c event) bool {
	return e.level == c.level && slices.Equal(e.lines, c.lines) && slices.Equal(e.parts, c.parts) &&
		c.feedsPipe() && e.isWritten(func(call shellscan.Call) bool { return call.Fed })
}

// isCalledBy reports whether e is the first command of a function or a file whose status will be that of c.
func (e event) isCalledBy(c event) bool {
	onlyAssigns := callOf(c.text).Program == "="
	isEntry := e.level > c.level && strings.Contains(c.text, e.text)
	return len(e.stack) > 0 && e.depth > c.depth && !isEntry && (e.level == c.level || (e.level > c.level && onlyAssigns))
}

// isPartOf reports whether e runs on behalf of c, the last part of a pipeline: in a substitution, in a function, or in a file
// that is not the user's.
func (e event) isPartOf(c event, pipeline string) bool {
	if len(e.stack) == 0 {
		return e.level > c.level || (e.level == c.level && e.depth > c.depth)
	}
	if e.level <= c.level {
		return false
	}
	substitutes := slices.ContainsFunc(shellscan.Calls(pipeline), func(call shellscan.Call) bool { return call.Substituted })
	return e.depth > c.depth || (substitutes && (slices.Equal(e.lines, c.lines) || strings.Contains(pipeline, e.text)))
}

// isTested reports whether the event's line, or a line that called it, tests an exit status.
func (e event) isTested() bool {
	return slices.ContainsFunc(e.lines, func(l Line) bool {
		return slices.ContainsFunc(shellscan.Calls(l.Text), func(c shellscan.Call) bool { return c.Condition })
	})
}
