package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// cutInput captures what follows the start of the first input, in a command that a trace has cut.
	cutInput = lazyregexp.New(`(?s)^(?:[^<]*?` + printProgram + ` |[^<]*<<< ?|[^<]*<<[^\n]*\n)(.+)`)
	// startsSubstitution matches where a command runs another one.
	startsSubstitution = lazyregexp.New("[$<]\\(|`")
	// onlyFormat matches an option, a format or a separator, which many commands have.
	onlyFormat = lazyregexp.New(`^\s*(?:-[neE]+|(?:%s|\\n|\W){0,3})\s*$`)
)

const (
	maxInputs = 1000
	// maxCompared is how many bytes of an input are compared. A trace cuts the outer and the inner command at different places.
	maxCompared = 40
)

// Substitutions masks the commands that run in the value of a sourced assignment, such as the echo in NAME=$(echo VALUE). A trace
// does not show where such a command comes from, and mixes it with those of other processes. So it is recognised by its literal
// input. The origin of a command is its sourced file, or else the line that it belongs to.
type Substitutions struct {
	inputs map[string]bool // as comparedPart returns them
	// uncertain has the origins of the assignments whose inputs are not all known: they were cut, or have escapes in backquotes,
	// which bash replaces in the inner command.
	uncertain map[string]bool
}

// Add notes a sourced command.
func (s *Substitutions) Add(command, origin string) {
	if WithoutValues(command) == command {
		return
	}
	inputs, isCut := inputsOf(command)
	if !isCut && !startsSubstitution.MatchString(command) {
		return
	}

	if s.inputs == nil {
		s.inputs = map[string]bool{}
		s.uncertain = map[string]bool{}
	}
	if isCut || (strings.Contains(command, "`") && strings.Contains(command, `\`)) {
		s.uncertain[origin] = true
	}
	for _, input := range inputs {
		if !onlyFormat.MatchString(command[input.start:input.end]) && len(s.inputs) < maxInputs {
			s.inputs[comparedPart(command, input)] = true
		}
	}
}

// Mask masks each literal input of a command that is also an input in a sourced assignment. It masks all of them if the command
// may belong to an assignment whose inputs are not all known.
func (s *Substitutions) Mask(command, origin string) string {
	if s.inputs == nil {
		return command
	}
	inputs, _ := inputsOf(command)
	var values []span
	for _, input := range inputs {
		if s.uncertain[origin] || s.inputs[comparedPart(command, input)] {
			values = append(values, input)
		}
	}
	return withoutSpans(command, values)
}

// inputsOf is like inputsIn, for a command that may have been cut.
func inputsOf(command string) (inputs []span, isCut bool) {
	if tree, err := shellscan.Parse("", command); err == nil {
		return slices.DeleteFunc(inputsIn(tree), func(s span) bool { return s.start >= s.end }), false
	}
	if at := cutInput.FindStringSubmatchIndex(command); at != nil {
		inputs = []span{{start: at[2], end: at[3]}}
	}
	return inputs, true
}

// comparedPart returns the start of an input. It has no white space, because bash removes the tabs of a document after <<-.
func comparedPart(command string, input span) string {
	text := strings.Join(strings.Fields(command[input.start:input.end]), "")
	return text[:min(len(text), maxCompared)]
}
