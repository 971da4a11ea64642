package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

var (
	substitution  = lazyregexp.New("^(?:\\$\\(|`)(.+)[)`]$")
	plainVariable = lazyregexp.New(`^\$(?:(\w+)|\{(\w+)\})$`)
)

// Code is like Command, but keeps visible how values flow between the commands of a script. It does not mask the delimiters of
// $(…), or a variable that the earlier commands set. Any other password with a dollar sign is masked, because it may be literal
// text.
func (m *Masker) Code(command, earlier string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.KeepCommand(command)
	var spans []span
	for _, s := range m.learn(command) {
		value := command[s.start:s.end]
		if isSetIn(earlier, value) {
			continue
		}
		if inside := substitution.FindStringSubmatchIndex(value); inside != nil {
			offset := s.start
			s.start = offset + inside[2]
			s.end = offset + inside[3]
		}
		spans = append(spans, s)
	}
	return m.replaceSpans(command, spans)
}

// isSetIn reports whether a value is a variable that a script assigns or reads.
func isSetIn(script, value string) bool {
	parts := plainVariable.FindStringSubmatch(value)
	if parts == nil {
		return false
	}
	name := parts[1] + parts[2]
	return lazyregexp.New(`\b` + name + `=|\bread\b.* ` + name + `\b`).MatchString(script)
}
