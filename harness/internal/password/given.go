package password

import (
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// LearnSecret remembers a value that the user passed as a secret, whether or not it looks like one. name is the variable that
// holds it, or "" for a line of input.
//
// A value that may matter when the drill is evaluated (see affectsEvaluation) is masked only in NAME=VALUE, and does not make IsSecret
// true for its variable. It stays visible in commands, so they are evaluated as if the runbook had spelled the value out. The
// same applies to a variable that holds part of a command. Other short values are masked as whole words: see learnShort.
func (m *Masker) LearnSecret(name, value string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	// Output is masked line by line, so remember each line of the value separately.
	for line := range strings.Lines(value) {
		line = strings.TrimSpace(line)
		isCommand := name != "" && isCommandPhrase(line)
		if !isCommand {
			m.learnShort(line)
		}
		switch {
		case !affectsEvaluation(line) && !isCommand:
			m.remember(secret{text: line})
			if name != "" {
				m.givenNames = append(m.givenNames, name)
			}
		case name != "" && line != "":
			m.knownMu.Lock()
			m.assignments = append(m.assignments, assignmentOf(name, line))
			m.knownMu.Unlock()
		}
	}
}

// assignmentOf returns a rule that matches NAME=VALUE and captures the value.
func assignmentOf(name, value string) rule {
	literal := regexp.QuoteMeta(strings.ToValidUTF8(value, "\uFFFD")) // a pattern must be valid UTF-8
	pattern := lazyregexp.New(`\b` + regexp.QuoteMeta(name) + `=\\?["']?(` + literal + `)(?:[\s\\"';,]|$)`)
	return rule{[]string{name + "="}, whole, pattern}
}

// LooksRandom reports whether a word looks like a generated token.
func LooksRandom(word string) bool { return isLongRandom(word) }

// LooksSecret reports whether a word looks like a token or a chosen password, and unlike the name of a variable.
func LooksSecret(word string) bool { return isLongRandom(word) || chosen.MatchString(word) }
