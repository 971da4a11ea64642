package password

import (
	"slices"
	"strings"
)

// LearnVariables remembers the secrets among variables, given as NAME=VALUE. A value is secret if Redact would replace it in a
// file, or would report it as suspect because of its context or name. It is also secret if a previously learned script uses the
// variable as a password.
func (m *Masker) LearnVariables(env []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		assignment := name + "='" + strings.ReplaceAll(value, "'", "") + "'"
		m.settings.noteAssigned(assignment)
		m.learn(assignment) // the password in a URL or a login
		f := newFile("", assignment)
		isSecret := len(f.replaceable(slices.Concat(f.secrets()))) > 0 || (isDoubtfulName(name) && len(f.suspectLines(nil)) > 0)
		if isSecret && m.replace(assignment) == assignment {
			m.learnVariable(name, whole)
		}
		if m.kindOf(name) == whole || (hasToken(value) && !publicName.MatchString(name)) {
			m.learnValue(value)
		}
	}
}
