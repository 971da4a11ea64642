package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

// loneAssignment matches a line of one word that assigns at least four characters, and captures the name and the value. The
// value does not begin like a path, a variable, an array or a quoted text.
var loneAssignment = lazyregexp.New("^(\\w+\\+?=)([^\\s/~.$(\"'`]\\S{3,})\\s*$")

// endpoint matches the beginning of an IPv4 address or of HOST:PORT.
var endpoint = lazyregexp.New(`^(\d+\.){3}\d|^[\w.-]+:\d{4,5}(,|$)`)

// Typed is like Command, for a line that a person has typed into a shell. A lone NAME=VALUE may be a password with an equals
// sign, typed in the belief that a program had asked for one. Its value is masked unless it names something.
func (m *Masker) Typed(line string) string {
	line = m.Command(line)
	parts := loneAssignment.FindStringSubmatch(line)
	if parts == nil {
		return line
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	value := parts[2]
	if nameValue.MatchString(value) || endpoint.MatchString(value) || isMemberID(value) || isCommandPhrase(value) || m.isPublic(value) {
		return line
	}
	return parts[1] + mask
}
