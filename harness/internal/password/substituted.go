package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// cutInput captures what follows the start of the first quoted input, in a command that a trace has cut.
	cutInput = lazyregexp.New(`(?s)^(?:.*?` + printProgram + ` [^"']*["']|[^<]*<<< ?["']|[^<]*<<[^\n]*\n)(.+)`)
	// onlyFormat matches an argument of echo or printf that has no text of its own.
	onlyFormat = lazyregexp.New(`^(?:-[neE]+|--|(?:%s|\\n)*)$`)
)

// Inputs are compared by their first bytes, because a trace cuts the outer and the inner command at different places.
const (
	maxCompared      = 40
	minSearchedInCut = 8 // a shorter input may be a part of any long value
)

// maxSubstitutions limits the inputs that are kept, and the commands that were cut.
const maxSubstitutions = 1000

// Substitutions masks the commands that run in the value of a sourced assignment, such as the echo in NAME=$(echo VALUE). A trace
// does not show where such a command comes from, and mixes it with those of other processes. So it is recognised by its literal
// input. The zero value is ready to use.
type Substitutions struct {
	inputs map[string]bool // as comparedPart returns them
	cut    []string        // the assignments that do not parse, without white space
}

// Add notes a sourced command.
func (s *Substitutions) Add(command string) {
	if WithoutValues(command) == command {
		return
	}
	inputs, isCut := inputsOf(command)
	if text := withoutSpace(command); isCut && len(s.cut) < maxSubstitutions && !slices.Contains(s.cut, text) {
		s.cut = append(s.cut, text)
	}

	if s.inputs == nil {
		s.inputs = map[string]bool{}
	}
	for _, input := range inputs {
		if part := comparedPart(command, input); !onlyFormat.MatchString(part) && len(s.inputs) < maxSubstitutions {
			s.inputs[part] = true
		}
	}
}

// WithoutValue masks all literal inputs of a command, if one of them is also an input in a sourced assignment.
func (s *Substitutions) WithoutValue(command string) string {
	if len(s.inputs)+len(s.cut) == 0 {
		return command
	}
	inputs, _ := inputsOf(command)
	if slices.ContainsFunc(inputs, func(input span) bool { return s.has(comparedPart(command, input)) }) {
		return withoutSpans(command, inputs)
	}
	return command
}

func (s *Substitutions) has(input string) bool {
	hasInput := func(assignment string) bool { return strings.Contains(assignment, input) }
	return s.inputs[input] || (len(input) >= minSearchedInCut && slices.ContainsFunc(s.cut, hasInput))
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
	text := withoutSpace(command[input.start:input.end])
	return text[:min(len(text), maxCompared)]
}

func withoutSpace(text string) string { return strings.Join(strings.Fields(text), "") }
