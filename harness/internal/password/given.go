package password

import (
	"slices"
	"strings"
)

// LearnSecret remembers a value that the user passed as a secret, whether or not it looks like one. name is the variable that
// holds it, or "" for a line of input.
//
// A value that may matter when the drill is evaluated is masked only in NAME=VALUE. It stays visible in commands, so they are
// evaluated as if the runbook had spelled the value out.
func (m *Masker) LearnSecret(name, value string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	// Output is masked line by line, so remember each line of the value separately.
	for line := range strings.Lines(value) {
		line = strings.TrimSpace(line)
		if name == "" || !isCommandPhrase(line) {
			m.remember(secret{text: line})
		}
		if name == "" || line == "" {
			continue
		}
		m.found = true
		for _, before := range []string{name + "=", name + "='", name + `="`} {
			m.known.add(secret{text: before + line, visible: len(before), isWord: true})
		}
	}
}

// LearnVariables remembers the secrets among variables, given as NAME=VALUE. A value is secret if Redact would replace it in a
// file, or would report it as suspect because of its context or name. It is also secret if a previously learned script uses the
// variable as a password.
func (m *Masker) LearnVariables(env []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		assignment := name + "='" + strings.ReplaceAll(value, "'", "") + "'"
		masked := m.replaceSpans(assignment, m.learn(assignment))
		isPartlyMasked := masked != assignment && masked != name+"='"+mask+"'" // the password in a URL or a login
		f := newFile("", assignment)
		isSecret := len(f.replaceable(slices.Concat(f.secrets()))) > 0 || (isDoubtfulName(name) && len(f.suspectLines(nil)) > 0)
		if isSecret && !isPartlyMasked {
			m.learnVariable(name, whole)
		}
		if m.kindOf(name) == whole || (hasToken(value) && !publicName.MatchString(name)) {
			m.learnValue(value)
		}
	}
}

// hasToken reports whether a value is a token, or contains a URL with a token. Hexadecimal IDs and digests, paths and lists do
// not count as tokens.
func hasToken(value string) bool {
	if !isLongRandom(value) {
		return false
	}
	if inURLs := slices.Concat(newFile("", value).inURLs()); len(inURLs) > 0 {
		return true
	}
	return isToken(value) && strings.Trim(value, "0123456789abcdef-") != "" && !strings.HasPrefix(value, "/") && !strings.ContainsAny(value, ",:")
}

// LooksRandom reports whether a word looks like a generated token.
func LooksRandom(word string) bool { return isLongRandom(word) }

// LooksSecret reports whether a word looks like a token or a chosen password, and unlike the name of a variable.
func LooksSecret(word string) bool { return isLongRandom(word) || chosen.MatchString(word) }

// WithoutSuspects removes the words for which an import reports a line, although their context does not show a secret.
func WithoutSuspects(text string) string {
	return plainWord.ReplaceAllStringFunc(text, func(word string) string {
		if hasSecretWord(word) {
			return ""
		}
		return word
	})
}
