package password

import (
	"slices"
	"strings"
)

// Source returns the text of a runbook's file without its passwords and tokens. Each line keeps its number, and a variable
// that holds a password keeps its name.
func (m *Masker) Source(path, text string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	f := m.withContext(newFile(path, text))
	spans := slices.DeleteFunc(slices.Concat(f.secrets()), func(s span) bool {
		return s.kind != whole || (reference.MatchString(f.value(s)) && !f.inSingleQuotes(s))
	})
	var masked strings.Builder
	start := 0
	for line := range strings.Lines(text) {
		end := start + len(strings.TrimSuffix(line, "\n"))
		var inLine []span
		for _, s := range spans {
			from := max(s.start, start)
			to := min(s.end, end)
			if from < to {
				inLine = append(inLine, span{start: from - start, end: to - start})
			}
		}
		masked.WriteString(m.replaceSpans(line, inLine))
		start += len(line)
	}
	return masked.String()
}

// IsSecret reports whether a variable holds a secret: by its name, because LearnSecret got it, because a script uses it as a
// password, or because its value is a token or a URL with one.
func (m *Masker) IsSecret(name, value string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch k := m.kindOf(name); {
	case slices.Contains(m.givenNames, name), k == whole, k == login && loginStart.MatchString(value):
		return true
	case publicName.MatchString(name):
		return false
	}
	return meaningOf(name).isSecret || (keyName.MatchString(name) && isToken(value)) || hasToken(value)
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

// TemplateHasSecret reports whether a template of Ansible may put a secret into a command.
func (m *Masker) TemplateHasSecret(command string) bool {
	for _, part := range strings.Split(command, "{{")[1:] {
		template, _, _ := strings.Cut(part, "}}")
		if slices.ContainsFunc(anyName.FindAllString(template, -1), func(name string) bool { return m.IsSecret(name, "") }) {
			return true
		}
	}
	return false
}
