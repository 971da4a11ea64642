package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	startsSubstitution = lazyregexp.New("[$<]\\(|`")
	// onlyFormat matches an option, a format or a separator, which many commands have.
	onlyFormat = lazyregexp.New(`^\s*(?:-[neE]+|(?:%s|\\n|[[:punct:]\s]){0,3})\s*$`)
	// spaceOrBackslash matches what bash may change in the inner command: the tabs of a document after <<-, and backslashes in backquotes.
	spaceOrBackslash = lazyregexp.New(`[\s\\]`)
)

// Substitutions masks the commands that run in the value of a sourced assignment, such as the echo in NAME=$(echo VALUE). A trace
// does not show where such a command comes from, and mixes it with those of other processes. So it is recognised by its literal
// input. The zero value is ready to use.
type Substitutions struct {
	inputs   map[string]bool // as comparedText returns them
	unparsed []string        // likewise, the assignments that only bash accepts, as with a space in an array's key
	// hasEscapes is true after an input such as $'\x41' in backquotes. The inner command has it decoded and in single quotes, so
	// from then on any input in single quotes may be a value.
	hasEscapes bool
	hasWrite   bool // an assignment writes a file, so a command that writes one may be a part of it
}

// Add notes a sourced command.
func (s *Substitutions) Add(command string) {
	if !startsSubstitution.MatchString(command) || WithoutValues(command) == command {
		return
	}
	s.hasWrite = s.hasWrite || writesFile(command)
	inputs, err := inputsOf(command)
	if text := comparedText(command); err != nil && !slices.Contains(s.unparsed, text) {
		s.unparsed = append(s.unparsed, text)
	}
	if s.inputs == nil {
		s.inputs = map[string]bool{}
	}
	for _, input := range inputs {
		text := command[input.start:input.end]
		s.inputs[comparedText(text)] = true
		s.hasEscapes = s.hasEscapes || (strings.HasSuffix(command[:input.start], "$'") && strings.Contains(text, `\`))
	}
}

// Mask masks each literal input of a command that is also an input in a sourced assignment, or is any part of one that does
// not parse.
func (s *Substitutions) Mask(command string) string {
	if len(s.inputs)+len(s.unparsed) == 0 || (!s.hasWrite && writesFile(command)) {
		return command
	}
	inputs, err := inputsOf(command)
	if err != nil && s.has(comparedText(command)) {
		program, _, _ := strings.Cut(command, " ")
		return WithoutValues(program) + " " + mask
	}
	isOther := func(input span) bool {
		mayBeDecoded := s.hasEscapes && strings.HasSuffix(command[:input.start], "'")
		return !mayBeDecoded && !s.has(comparedText(command[input.start:input.end]))
	}
	return withoutSpans(command, slices.DeleteFunc(inputs, isOther))
}

func (s *Substitutions) has(input string) bool {
	return s.inputs[input] || slices.ContainsFunc(s.unparsed, func(assignment string) bool { return strings.Contains(assignment, input) })
}

func writesFile(command string) bool {
	return slices.ContainsFunc(shellscan.Calls(command), func(c shellscan.Call) bool { return c.Program == ">" })
}

// inputsOf is like inputsIn for the text of a command. It omits the inputs that match onlyFormat.
func inputsOf(command string) ([]span, error) {
	tree, err := parseForOffsets(command)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(inputsIn(tree), func(s span) bool {
		return s.start >= s.end || onlyFormat.MatchString(command[s.start:s.end])
	}), nil
}

func comparedText(text string) string { return spaceOrBackslash.ReplaceAllString(text, "") }
