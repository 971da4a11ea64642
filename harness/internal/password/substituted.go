package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// cutInput captures what follows the start of the first quoted input, in a command that a trace has cut.
	cutInput = lazyregexp.New(`(?s)^(?:[^<\n]*?` + printProgram + ` [^"']*["']|[^<]*<<< ?["']|[^<]*<<[^\n]*\n)(.+)`)
	// startsSubstitution matches where a command runs another one. It needs no parser, because the command may have been cut.
	startsSubstitution = lazyregexp.New("[$<]\\(|`")
	// onlyFormat matches an option, a format or a separator, which many commands have.
	onlyFormat = lazyregexp.New(`^\s*(?:-[neE]+|(?:%s|\\n|\W){0,3})\s*$`)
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
	cut    []string        // the assignments that do not parse, normalized
}

// Add notes a sourced command.
func (s *Substitutions) Add(command string) {
	if !startsSubstitution.MatchString(command) || WithoutValues(command) == command {
		return
	}
	inputs, isCut := inputsOf(command)
	if text := normalized(command); isCut && len(s.cut) < maxSubstitutions && !slices.Contains(s.cut, text) {
		s.cut = append(s.cut, text)
	}

	if s.inputs == nil {
		s.inputs = map[string]bool{}
	}
	for _, input := range inputs {
		if !onlyFormat.MatchString(command[input.start:input.end]) && len(s.inputs) < maxSubstitutions {
			s.inputs[comparedPart(command, input)] = true
		}
	}
}

// Mask masks each literal input of a command that is also an input in a sourced assignment.
func (s *Substitutions) Mask(command string) string {
	if len(s.inputs)+len(s.cut) == 0 {
		return command
	}
	inputs, _ := inputsOf(command)
	var values []span
	for _, input := range inputs {
		part := comparedPart(command, input)
		if s.isInCutAssignment(part) { // the other inputs may come after the cut
			return withoutSpans(command, inputs)
		}
		if s.inputs[part] {
			values = append(values, input)
		}
	}
	return withoutSpans(command, values)
}

func (s *Substitutions) isInCutAssignment(input string) bool {
	hasInput := func(assignment string) bool { return strings.Contains(assignment, input) }
	return len(input) >= minSearchedInCut && slices.ContainsFunc(s.cut, hasInput)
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

func comparedPart(command string, input span) string {
	text := normalized(command[input.start:input.end])
	return text[:min(len(text), maxCompared)]
}

// normalized removes white space and backslashes, because bash removes the tabs of a document after <<-, and the escapes in backquotes.
func normalized(text string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(text, `\`, "")), "")
}
