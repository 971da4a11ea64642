package password

import "strings"

// LearnVariables remembers the secrets among variables, given as NAME=VALUE. A value is a secret if Redact would replace
// it in a file, or list it for its name, or if a script that was learned before uses its variable as a password.
func (m *Masker) LearnVariables(env []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		assignment := name + "='" + strings.ReplaceAll(value, "'", "") + "'"
		m.learn(assignment) // the password in a URL or a login
		r := Redact("", assignment)
		isSecret := len(r.Replaced) > 0 || len(r.Suspect) > 0 && isDoubtfulName(name)
		if isSecret && m.replace(assignment) == assignment {
			m.learnVariable(name, whole)
		}
		if max(kindOf(name), m.variables[name]) == whole {
			m.learnValue(value)
		}
	}
}
