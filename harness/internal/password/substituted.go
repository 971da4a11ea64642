package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// startsSubstitution matches where a command runs another one. It needs no parser, because a trace cuts a long command.
	startsSubstitution = lazyregexp.New("[$<]\\(|`")
	// cutInput captures a command up to its first literal input, and then that input.
	cutInput = lazyregexp.New(`(?s)^((?:echo|printf) [^"']*["']|[^<]*<<< ?["']|[^<]*<<[^\n]*\n)(.+)`)
)

const (
	maxSubstitutions = 1000 // commands
	// comparedInput is how many bytes of an input are compared. A trace cuts the outer and the inner command at different places.
	comparedInput = 40
)

// Substitutions masks the commands that run in the value of a sourced assignment, such as the echo in NAME=$(echo VALUE). A trace
// does not show where such a command comes from, and mixes it with those of other processes. So it is recognised by its input.
// The zero value is ready to use.
type Substitutions struct {
	assignments []string // as they are written
}

// Add notes a sourced command.
func (s *Substitutions) Add(command string) {
	isNew := startsSubstitution.MatchString(command) && !slices.Contains(s.assignments, command)
	if isNew && len(s.assignments) < maxSubstitutions && WithoutValues(command) != command {
		s.assignments = append(s.assignments, command)
	}
}

// WithoutValue masks the literal input of a command that runs in a subshell, if an assignment has the longest part of that input.
func (s *Substitutions) WithoutValue(command string) string {
	if len(s.assignments) == 0 {
		return command
	}
	inputs := inputsOf(command)
	if len(inputs) == 0 {
		return command
	}

	longest := slices.MaxFunc(inputs, func(a, b span) int { return (a.end - a.start) - (b.end - b.start) })
	input, _, _ := strings.Cut(strings.TrimSpace(command[longest.start:longest.end]), "\n") // bash removes the tabs of <<-
	input = input[:min(len(input), comparedInput)]
	hasInput := func(assignment string) bool { return strings.Contains(assignment, input) }
	if !letter.MatchString(input) || !slices.ContainsFunc(s.assignments, hasInput) {
		return command
	}
	return withoutSpans(command, inputs)
}

// inputsOf is like inputsIn for a command that may have been cut.
func inputsOf(command string) []span {
	if tree, err := shellscan.Parse("", command); err == nil {
		return slices.DeleteFunc(inputsIn(tree), func(s span) bool { return s.start >= s.end })
	}
	if at := cutInput.FindStringSubmatchIndex(command); at != nil {
		return []span{{start: at[4], end: at[5]}}
	}
	return nil
}
