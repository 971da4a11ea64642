package password

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// LearnSecret remembers a value that is secret because of the way in which the user gave it, whatever it looks like.
// name is the variable that holds it, or "" for a line of input.
//
// A value for which isJudged is true is masked only in NAME=VALUE, and does not make its variable a secret for IsSecret. So
// commands show it, and are judged as if the runbook had spelled it out. A variable may also hold a part of a command.
func (m *Masker) LearnSecret(name, value string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	// Output is masked line by line, so each line of a value must be known by itself.
	for line := range strings.Lines(value) {
		line = strings.TrimSpace(line)
		isCommand := name != "" && isCommandPhrase(line)
		switch {
		case !isJudged(line) && !isCommand:
			for _, spelling := range spellings(line) {
				m.remember(spelling)
			}
			if name != "" {
				m.givenNames = append(m.givenNames, name)
			}
		case name != "" && line != "":
			m.assignments = append(m.assignments, assignmentOf(name, line))
		}
	}
}

// assignmentOf returns the rule that finds NAME=VALUE. Its group is the value.
func assignmentOf(name, value string) rule {
	literal := regexp.QuoteMeta(strings.ToValidUTF8(value, "\uFFFD")) // a pattern must be valid UTF-8
	pattern := lazyregexp.New(`\b` + regexp.QuoteMeta(name) + `=\\?["']?(` + literal + `)(?:[\s\\"';,]|$)`)
	return rule{[]string{name + "="}, whole, pattern}
}

// spellings returns a text as it is, as bash traces it between single quotes, and as Ansible prints it in JSON.
func spellings(text string) []string {
	var encoded strings.Builder
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) // every string can be encoded, and a Builder takes everything

	inJSON := strings.TrimSuffix(strings.TrimPrefix(encoded.String(), `"`), "\"\n")
	return []string{text, strings.ReplaceAll(text, "'", `'\''`), inJSON}
}

// LooksRandom reports whether a word looks like a generated token.
func LooksRandom(word string) bool { return isLongRandom(word) }

// LooksSecret reports whether a word looks like a token or a chosen password, and unlike the name of a variable.
func LooksSecret(word string) bool { return isLongRandom(word) || chosen.MatchString(word) }
