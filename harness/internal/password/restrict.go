package password

import (
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// problemWords show that a line is an error message, whatever its form is.
var problemWords = strings.Fields(`aborted already bad can't cannot closed corrupt corrupted couldn't denied didn't error errors
	exceeded exited expired failed failure fatal fault illegal invalid killed mismatch missing must no not panic refused required
	requires timed too unable unavailable unbound unexpected unhealthy unknown unreachable unrecognized unsupported usage`)

var (
	// absolutePath captures a path in a message, and its first directory.
	absolutePath = lazyregexp.New(`(?:^|[\s'"‘])(/([a-z]{3,})/[\w./@-]+)`)
	// snapshotOrUnit captures the name of a snapshot or of a systemd unit.
	snapshotOrUnit = lazyregexp.New(`([\w@.-]+\.(?:db(?:\.(?:age|gpg|gz|part|xz|zst))*|service|socket|timer|target|mount))\.?(?:$|[^\w.-])`)
	leadingPrompt  = lazyregexp.New(`^\s*\++ `)
	aroundMask     = lazyregexp.New(`\S*\*\*\*(?:\S*(?: +\S*\*\*\*)?)*`)
	quotedKey      = lazyregexp.New(`^\s*"\w+":`)
	// longNumber matches a word that has more digits than a line number or a status, such as a PIN or an address.
	longNumber = lazyregexp.New(`\d{4}|\d\.\d+\.\d`)
)

// restrict masks a line that may be a part of a value. The checks need the errors that follow a value, so an error message keeps
// its common words. The error of a system call, and an entry in the log of etcd's tools, also keep their paths, addresses and numbers.
// Any other line keeps only the words that the user's commands have anyway.
func (m *Masker) restrict(line string) string {
	switch {
	case m.settings.errorLines.occurIn(line):
		return m.keepOwnWords(line)
	case keepsPaths(line):
		return m.keepVocabulary(line)
	case namesProblem(quotedKey.ReplaceAllString(line, "")), strings.Contains(line, ".service"): // systemd reports each start and stop
		return m.keepCommonWords(line)
	}
	if prompt := leadingPrompt.FindString(line); prompt != "" {
		return prompt + m.keepProgram(line[len(prompt):])
	}
	return m.keepOwnWords(line)
}

func keepsPaths(line string) bool { return hasSystemError(line) || etcdEntry.MatchString(line) }

func hasSystemError(text string) bool {
	return allowlist.HasSystemError(text) || strings.Contains(text, " not found")
}

func namesProblem(text string) bool {
	endsWord := func(r rune) bool { return !unicode.IsLetter(r) && r != '\'' && r != '_' }
	return slices.ContainsFunc(strings.FieldsFunc(strings.ToLower(text), endsWord), func(word string) bool {
		return slices.Contains(problemWords, word)
	})
}

// keepVocabulary masks the words that are not in the vocabulary, except for files and units, which a check may look for.
func (m *Masker) keepVocabulary(text string) string {
	text = m.replaceSpans(text, nil) // a known password may consist of several words
	for _, path := range absolutePath.FindAllStringSubmatch(text, -1) {
		if m.vocabulary.Has(path[2]) { // a line of base64 may begin with a slash too
			m.vocabulary.Add(path[1])
		}
	}
	for _, name := range snapshotOrUnit.FindAllStringSubmatch(text, -1) {
		m.vocabulary.Add(name[1])
	}
	return m.vocabulary.ReplaceOthers(text, func(string) string { return mask })
}

// keepCommonWords masks the words that are not in the vocabulary, and each longNumber that the user's commands do not have.
func (m *Masker) keepCommonWords(text string) string {
	text = m.vocabulary.ReplaceOthers(m.replaceSpans(text, nil), func(string) string { return mask })
	return allowlist.Replace(text, mask, func(word string) bool { return longNumber.MatchString(word) && !m.vocabulary.WasAdded(word) })
}

// keepProgram is like keepOwnWords for a command. It also keeps a known program.
func (m *Masker) keepProgram(command string) string {
	if program, _, _ := strings.Cut(command, " "); allowlist.IsUsual(program) && isKnownProgram(strings.Fields(command)) {
		return program + m.keepOwnWords(command[len(program):])
	}
	return m.keepOwnWords(command)
}

// keepOwnWords masks each blank-separated field, unless all of its words come from the user's commands.
func (m *Masker) keepOwnWords(text string) string {
	text = allowlist.Replace(m.replaceSpans(text, nil), mask, func(word string) bool {
		return letter.MatchString(word) && !m.vocabulary.WasAdded(word)
	})
	return aroundMask.ReplaceAllString(text, mask)
}
