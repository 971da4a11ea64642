package password

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	startsSubstitution = lazyregexp.New("[$<]\\(|`")
	// onlyFormat matches an option, a format or a separator, which many commands have.
	onlyFormat = lazyregexp.New(`^\s*(?:-[neE]+|(?:%s|\\n|\W){0,3})\s*$`)
	// spaceOrEscape matches what bash may change in the inner command: the tabs of a document after <<-, and escapes in backquotes.
	spaceOrEscape = lazyregexp.New(`\s|\\[nrt]?`)
)

// Substitutions masks the commands that run in the value of a sourced assignment, such as the echo in NAME=$(echo VALUE). A trace
// does not show where such a command comes from, and mixes it with those of other processes. So it is recognised by its literal
// input. The zero value is ready to use.
type Substitutions struct {
	inputs map[string]bool // as comparedText returns them
}

// Add notes a sourced command.
func (s *Substitutions) Add(command string) {
	if !startsSubstitution.MatchString(command) || WithoutValues(command) == command {
		return
	}
	if s.inputs == nil {
		s.inputs = map[string]bool{}
	}
	for _, input := range inputsOf(command) {
		if !onlyFormat.MatchString(command[input.start:input.end]) {
			s.inputs[comparedText(command, input)] = true
		}
	}
}

// Mask masks each literal input of a command that is also an input in a sourced assignment.
func (s *Substitutions) Mask(command string) string {
	if len(s.inputs) == 0 {
		return command
	}
	isOther := func(input span) bool { return !s.inputs[comparedText(command, input)] }
	return withoutSpans(command, slices.DeleteFunc(inputsOf(command), isOther))
}

func inputsOf(command string) []span {
	tree, err := shellscan.Parse("", command)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(inputsIn(tree), func(s span) bool { return s.start >= s.end })
}

func comparedText(command string, input span) string {
	return spaceOrEscape.ReplaceAllString(command[input.start:input.end], "")
}
