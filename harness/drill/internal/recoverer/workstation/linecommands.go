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
	return slices.ContainsFunc(l, passesArguments)
}

// passesArguments reports whether a command has all arguments of its function, runs the first, or ends with one of them.
func passesArguments(e event) bool {
	p := shellscan.ParametersOf(e.text)
	isSubject := e.function && p.Last == 1 // between functions, this is usually a host or a file
	return p.All || p.Program == 1 || (p.Last > 0 && !isSubject)
}

// sshVariables returns the variables that the line's ssh commands read.
func (l lineCommands) sshVariables() (names []string) {
	for _, e := range l {
		if slices.Contains(strings.Fields(e.text), "ssh") {
			for _, v := range shellscan.Variables(e.text) {
				names = append(names, v.Name)
			}
		}
	}
	return names
}

// storeArguments reports whether the line puts its function's arguments into one of these variables, with "=" or printf -v.
func (l lineCommands) storeArguments(names []string) bool {
	for _, e := range l {
		for _, name := range names {
			assigns := strings.Contains(" "+e.text, " "+name+"=") || strings.HasPrefix(e.text, "printf -v "+name+" ")
			if assigns && shellscan.ParametersOf(e.text).All {
				return true
			}
		}
	}
	return false
}
