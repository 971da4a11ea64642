package workstation

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// lineCommands are the different commands that ran in one line of a runbook.
type lineCommands []event

const maxLineCommands = 8

// with adds a command, unless the line already has it, perhaps as a command substitution.
func (l lineCommands) with(e event) lineCommands {
	isKnown := slices.ContainsFunc(l, func(known event) bool { return strings.Contains(known.text, e.text) })
	if isKnown || len(l) == maxLineCommands {
		return l
	}
	return append(l, e)
}

// String returns the commands that do the line's work. It omits the head of a loop, tests and plain assignments.
func (l lineCommands) String() string {
	var text string
	for _, e := range l {
		switch {
		case !shellscan.Runs(e.text) && !hasSubstitution(e.text):
		case text == "":
			text = e.text
		case e.piped:
			text += " | " + e.text
		default:
			text += "; " + e.text
		}
	}
	if text == "" {
		return l[0].text
	}
	return text
}

// passArguments reports whether the line runs what its function's caller has chosen.
func (l lineCommands) passArguments() bool {
	return slices.ContainsFunc(l, func(e event) bool { return passesArguments(e.text) })
}

// passesArguments reports whether a command has all arguments of its function, or ends with one of them.
func passesArguments(text string) bool {
	hasScript := strings.Contains(text, "<<") && strings.Contains(text, "\n")
	text, _, _ = strings.Cut(text, " < ") // bash prints a redirection with spaces
	if hasScript || strings.HasPrefix(text, "for ") {
		return false
	}
	return slices.ContainsFunc(shellscan.Variables(text), func(v shellscan.Variable) bool {
		isPositional := strings.Trim(v.Name, "0123456789") == ""
		return v.Name == "@" || v.Name == "*" || (isPositional && strings.HasSuffix(text, `"$`+v.Name+`"`))
	})
}
