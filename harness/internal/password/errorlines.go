package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	// maxErrorLines limits the errorLines, because each line of restricted output is compared with all of them.
	maxErrorLines = 100
	// minErrorFields is more than an item of a list has, which a real error may quote.
	minErrorFields = 3
)

var (
	// valueInQuotes captures the text of a value in quotes, in one of two groups.
	valueInQuotes = lazyregexp.New(`=(?:\$?'([^']*)'|"((?:\\(?s:.)|[^"\\])*)")`)
	// lineBreak matches where echoFilter.apply ends a line.
	lineBreak = lazyregexp.New(`\n|\\n`)
)

// errorLines has the later lines of values in the user's files that read like errors, without their quoting.
type errorLines []string

// note adds the lines of a wholeSetting. It omits a line of only common words, which a program may print too.
func (e *errorLines) note(setting string) {
	isUnusual := func(word string) bool { return !allowlist.IsUsual(word) }
	for _, value := range valueInQuotes.FindAllStringSubmatch(setting, maxAssignments) {
		for _, line := range lineBreak.Split(value[1]+value[2], -1)[1:] {
			if value[2] != "" {
				line, _, _ = strings.Cut(line, "$") // the shell expands the rest
			}
			line = strings.TrimSpace(unquote.Replace(line))

			readsLikeError := keepsPaths(line) || namesProblem(line)
			isDistinct := len(strings.Fields(line)) >= minErrorFields && allowlist.Replace(line, mask, isUnusual) != line
			if readsLikeError && isDistinct && len(*e) < maxErrorLines && !slices.Contains(*e, line) {
				*e = append(*e, line)
			}
		}
	}
}

// occurIn reports whether a line of output contains one of them.
func (e *errorLines) occurIn(line string) bool {
	line = unquote.Replace(line)
	return slices.ContainsFunc(*e, func(known string) bool { return strings.Contains(line, known) })
}
