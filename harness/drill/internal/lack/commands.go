package lack

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// IsNamedIn reports whether a text has the whole name of the missing thing.
func IsNamedIn(s harness.Sighting, text string) bool {
	_, found := afterName(text, path.Base(s.Missing.Name))
	return found
}

// afterName returns the text that follows a name. A part of a longer name does not count.
func afterName(text, name string) (after string, found bool) {
	if !strings.Contains(text, name) {
		return "", false
	}
	at := lazyregexp.New(wholeName(name)).FindStringSubmatchIndex(text)
	if at == nil {
		return "", false
	}
	return text[at[2]:], true
}

// wholeName returns a pattern for a name, also as the default of a variable. Its group is the character after the name.
func wholeName(name string) string {
	return `(?:^|[^\w-]|:-)` + regexp.QuoteMeta(strings.ToValidUTF8(name, "\uFFFD")) + `([^\w-]|$)`
}

// Missed reports whether a command, and no other one on its line, has missed something.
func Missed(script traced.Script, c harness.TracedCommand, s harness.Sighting) bool {
	if c.Function || !traced.IsWithin(s.Line, c.Place) {
		return false
	}
	return IsNamedIn(s, c.Text) || !slices.ContainsFunc(script, func(other harness.TracedCommand) bool {
		return other.Place == c.Place && !traced.Prints(other.Text) && IsNamedIn(s, other.Text)
	})
}

var (
	// toolError matches the way in which programs, unlike runbooks, word an error.
	toolError = lazyregexp.New(`^(([a-z/][\w./-]*|[\w.]*Error): |Job for |Failed to )`)
	// followsUp matches programs that complain after the program that feeds them.
	followsUp = lazyregexp.New(`^(scp|rsync|curl|jq|tar|gzip): `)
	// allowsFailure matches the rest of a command whose failure does not count.
	allowsFailure = lazyregexp.New(`^[^;\n]*\|\| *(true|:)`)
)

// Explains reports whether a command that missed something has failed for that reason. It may be a whole script, as behind
// ssh, which went on and failed later.
func Explains(s harness.Sighting, command, output string) bool {
	if isAllowedToFail(s, command) {
		return false
	}
	if IsNamedIn(s, command) && !strings.ContainsAny(command, ";\n") {
		return true
	}
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		if l, _ := In(line); IsNamedIn(s, line) || l.Name == s.Missing.Name {
			return true
		}
		if toolError.MatchString(line) && !followsUp.MatchString(line) {
			return false
		}
	}
	return true
}

// isAllowedToFail reports whether a script calls the missing thing with `|| true`.
func isAllowedToFail(s harness.Sighting, script string) bool {
	after, found := afterName(script, path.Base(s.Missing.Name))
	return found && (allowsFailure.MatchString(after) || isAllowedToFail(s, after))
}
