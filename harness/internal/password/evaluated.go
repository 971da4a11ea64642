package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	startsWithAssignment = lazyregexp.New(`^[ \t]*` + beforeValue)
	nameAndEquals        = lazyregexp.New(assignmentStart)
	// assignmentWord captures NAME=, and matches its value up to an unquoted blank or operator. A trace usually has that text
	// unchanged, but bash reformats an array.
	assignmentWord = lazyregexp.New(`(?s)(` + assignmentStart + `)(?:\(.*|(?:"(?:\\.|[^"\\])*"?|'[^']*'?|\\.|[^\s;&|()<>"'\\])*)`)
	// endOfWord matches what follows an assignmentWord in a script. A quote may end the code of `sh -c` or of a trap.
	endOfWord = lazyregexp.New("^(?:$|[\\s;&|()<>\"'`])")
	// withoutLiterals matches an assignment in the trace of a job, which has only the variables and the programs of a value.
	withoutLiterals = lazyregexp.New(`^(?:\w+= )*\w+="(?:\$(?:\w+|\([^)]*\))(?: \$(?:\w+|\([^)]*\)))*)?"$`)
)

// Limits on the scriptAssignments. One that is not kept counts as evaluated, so its value is masked.
const (
	maxAssignmentText    = 500 // bytes
	maxAssignmentsOfName = 200
)

// scriptAssignments has, for each NAME= in the user's scripts, the texts that begin with it.
type scriptAssignments map[string][]string

func (s *scriptAssignments) note(script string) {
	if *s == nil {
		*s = scriptAssignments{}
	}
	for _, at := range nameAndEquals.FindAllStringIndex(script, -1) {
		name := script[at[0]:at[1]]
		text := script[at[0]:min(len(script), at[0]+maxAssignmentText)]
		if known := (*s)[name]; len(known) < maxAssignmentsOfName && !slices.Contains(known, text) {
			(*s)[name] = append(known, text)
		}
	}
}

// hasAllOf reports whether the scripts have each assignment of a command.
func (s *scriptAssignments) hasAllOf(command string) bool {
	hasOnlyNames := withoutLiterals.MatchString(command)
	for _, word := range assignmentWord.FindAllStringSubmatch(command, maxAssignments) {
		isThis := func(text string) bool {
			rest, begins := strings.CutPrefix(text, word[0])
			return hasOnlyNames || (begins && endOfWord.MatchString(rest))
		}
		if !slices.ContainsFunc((*s)[word[1]], isThis) {
			return false
		}
	}
	return true
}

// LearnIfEvaluated is LearnSourced for a command that may come from `eval "$(…)"`, and reports whether it does. A trace does not
// show that, but the command assigns a value that none of the user's scripts has.
func (m *Masker) LearnIfEvaluated(command string) bool {
	m.mu.Lock()
	isEvaluated := m.unquoted.unread[evaluatedText] && m.unquoted.hasForeignValue(command)
	m.mu.Unlock()
	if isEvaluated {
		m.LearnSourced(evaluatedText, command)
	}
	return isEvaluated
}

// hasForeignValue reports whether a command assigns a value, and is in none of the user's scripts. For a command such as read,
// which bash may have reformatted, only the words are compared.
func (u *unquotedFiles) hasForeignValue(command string) bool {
	if startsWithAssignment.MatchString(command) && !u.scripts.hasAllOf(command) {
		return true
	}
	return u.hasForeignWord(command) && WithoutValues(command) != command
}
